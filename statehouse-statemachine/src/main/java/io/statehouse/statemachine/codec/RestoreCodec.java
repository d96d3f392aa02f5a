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
        return new RestoreMark(
                fields.getLong(), new CommitTs(fields.getLong()), fields.getLong(), fields.getLong() != 0);
    }

    public static void write(RestoreMark mark, WriteUnit unit) {
        ByteWriter row = ByteWriter.begin()
                .putLong(mark.number())
                .putLong(mark.through().value())
                .putLong(mark.wallMillis())
                .putLong(mark.isDeletionSuspended() ? 1 : 0);
        unit.put(Table.META, KEY, row.toBytes());
    }
}
