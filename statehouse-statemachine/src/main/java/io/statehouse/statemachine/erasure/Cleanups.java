package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.CleanupCodec;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and records how far the members have removed erased data from their disks. Thread-safe if the rows are. */
public final class Cleanups {
    private final Rows rows;

    public Cleanups(Rows rows) {
        this.rows = rows;
    }

    public CleanupProgress latest() {
        byte[] row = rows.get(Table.META, CleanupCodec.latestKey());
        return row == null ? CleanupProgress.NONE : CleanupCodec.decode(row);
    }

    /** Returns the progress that closed the receipt of the erasure that finished at a commit, or the latest if it is open. */
    public CleanupProgress of(CommitTs finished) {
        Row closed = rows.first(Table.META, CleanupCodec.closedFrom(finished));
        return closed == null ? latest() : CleanupCodec.decode(closed.value());
    }

    /** Returns the earliest finished erasure whose receipt is still open, or null. */
    public @Nullable ErasureReceipt oldestOpen() {
        List<ErasureReceipt> open = new Erasures(rows).finishedAfter(latest().closedThrough(), 1);
        return open.isEmpty() ? null : open.getFirst();
    }

    /** Stores new progress. A removed member is listed in the receipts that close next, and not in later ones. */
    public static void record(CleanupProgress progress, WriteUnit unit) {
        CommitTs closed = new Cleanups(unit).latest().closedThrough();
        CleanupProgress latest = new CleanupProgress(closed, progress.members());
        if (progress.closedThrough().isAfter(closed)) {
            unit.put(Table.META, CleanupCodec.closedKey(progress.closedThrough()), CleanupCodec.encode(progress));
            latest = new CleanupProgress(
                    progress.closedThrough(),
                    progress.members().stream()
                            .filter(member -> !member.isRemoved())
                            .toList());
        }
        unit.put(Table.META, CleanupCodec.latestKey(), CleanupCodec.encode(latest));
    }

    /** Reopens all receipts of a restored store: its files, its commits and its members are not those that were cleaned. */
    public static void reopenAll(Store store) {
        try (WriteUnit unit = new WriteUnit(store)) {
            store.all(Table.META, CleanupCodec.all()).forEach(row -> unit.delete(Table.META, row.key()));
            store.write(unit);
        }
    }
}
