package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.CommitRanges;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The meta rows of the horizon. A store on which it was never set has none.
 *
 * <pre>
 * 03 00                      → {@link Horizon}
 * 03 01 · namespace          → the namespace's mark
 * 03 02 · namespace · number → a commit behind the mark that must be visited again
 * 04 to 06                   → see {@link DroppedNames}
 * </pre>
 */
public final class HorizonCodec {
    private static final byte[] SETTING = {3, 0};
    private static final byte[] MARK = {3, 1};
    private static final byte[] REVISIT = {3, 2};
    private static final byte[] END = {7};

    private HorizonCodec() {}

    public static KeyRange all() {
        return KeyRange.between(SETTING, END);
    }

    public static boolean wasEverSet(Rows rows) {
        return rows.get(Table.META, SETTING) != null;
    }

    public static Horizon read(Rows rows) {
        byte[] row = rows.get(Table.META, SETTING);
        if (row == null) {
            return Horizon.NEVER_SET;
        }
        ByteBuffer fields = ByteBuffer.wrap(row);
        return new Horizon(
                fields.getLong(), new CommitTs(fields.getLong()), fields.getLong(), fields.getLong(), ranges(fields));
    }

    public static void write(Horizon horizon, WriteUnit unit) {
        ByteWriter row = ByteWriter.begin()
                .putLong(horizon.ageMillis())
                .putLong(horizon.newestHollow().value())
                .putLong(horizon.hollowCommits())
                .putLong(horizon.droppedNames());
        horizon.idTimes().ranges().forEach(range -> row.putLong(range.first()).putLong(range.last()));
        unit.put(Table.META, SETTING, row.toBytes());
    }

    public static byte[] markKey(byte[] namespace) {
        return KeyCodec.concat(MARK, namespace);
    }

    public static byte[] revisitKey(byte[] namespace, long number) {
        return KeyCodec.concat(REVISIT, namespace, KeyCodec.ofNumber(number));
    }

    private static CommitRanges ranges(ByteBuffer fields) {
        List<CommitRanges.Range> ranges = new ArrayList<>();
        while (fields.hasRemaining()) {
            ranges.add(new CommitRanges.Range(fields.getLong(), fields.getLong()));
        }
        return new CommitRanges(ranges);
    }
}
