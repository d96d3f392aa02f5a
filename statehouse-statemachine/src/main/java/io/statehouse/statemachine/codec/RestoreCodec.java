package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.RestoreMark;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the meta row that holds the {@link RestoreMark}. A store that was never restored has none. */
public final class RestoreCodec {
    private static final byte[] KEY = "restored".getBytes(StandardCharsets.UTF_8);
    private static final long DELETION_SUSPENDED = 1;
    private static final long HOLDING_NEW_RUNS = 2;

    private RestoreCodec() {}

    public static KeyRange all() {
        return KeyRange.ofPrefix(KEY);
    }

    public static RestoreMark read(Rows rows) {
        byte[] row = rows.get(Table.META, KEY);
        if (row == null) {
            return RestoreMark.NONE;
        }
        ByteBuffer fields = ByteBuffer.wrap(row);
        long number = fields.getLong();
        var through = new CommitTs(fields.getLong());
        long wallMillis = fields.getLong();
        long flags = fields.getLong();
        return new RestoreMark(
                number, through, wallMillis, (flags & DELETION_SUSPENDED) != 0, (flags & HOLDING_NEW_RUNS) != 0);
    }

    public static void write(RestoreMark mark, WriteUnit unit) {
        ByteWriter row = ByteWriter.begin()
                .putLong(mark.number())
                .putLong(mark.through().value())
                .putLong(mark.wallMillis())
                .putLong((mark.isDeletionSuspended() ? DELETION_SUSPENDED : 0)
                        | (mark.isHoldingNewRuns() ? HOLDING_NEW_RUNS : 0));
        unit.put(Table.META, KEY, row.toBytes());
    }
}
