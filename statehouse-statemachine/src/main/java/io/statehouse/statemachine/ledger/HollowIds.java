package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.CommitRanges;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.storage.Rows;
import org.jspecify.annotations.Nullable;

/** Refuses the ids that may belong to hollow commits, which {@link CommitRecall} can no longer find. */
public final class HollowIds {
    /** A repeated import looks these ids up to find where to resume, however much later. */
    private static final String IMPORTED = "import-";

    private HollowIds() {}

    /** Returns the refusal for an id that no stored commit has, or null if no hollow commit can have had it. */
    public static @Nullable Reply refusal(TxnId id, Rows rows) {
        long madeAt = TimedId.madeAtMillis(id);
        for (CommitRanges.Range times : HorizonCodec.read(rows).idTimes().ranges()) {
            if (times.first() <= madeAt && madeAt <= times.last()) {
                return new Reply.IdExpired(madeAt, times.last() + 1);
            }
        }
        return null;
    }

    /** Returns whether an id may go. Refusing all ids of its time must not affect a client with a correct clock. */
    public static boolean mayForget(TxnId id, Horizon horizon, long logWallMillis) {
        return !id.value().startsWith(IMPORTED) && TimedId.madeAtMillis(id) <= logWallMillis - horizon.ageMillis() / 2;
    }

    /** Records the id of a commit that is being hollowed. Retries are never recalled for an id without a time. */
    public static Horizon add(TxnId id, Horizon horizon) {
        long madeAt = TimedId.madeAtMillis(id);
        return madeAt == TimedId.UNKNOWN ? horizon : horizon.plusIdTime(madeAt);
    }
}
