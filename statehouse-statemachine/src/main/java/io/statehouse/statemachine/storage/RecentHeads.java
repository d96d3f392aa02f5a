package io.statehouse.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link Table#HEADS} that were written last, which spares a read of the present one of its two lookups of a key.
 *
 * <p>Only the writer fills it, after the database has the rows, so a slow reader cannot put an old row back. Readers take no lock:
 * they start from a commit that was published after its rows were here, and so see those rows or later ones.
 */
final class RecentHeads implements WriteUnit.Writer {
    private static final int SLOT_BITS = 15;

    /** With this, all slots take 12 MiB at most. */
    private static final int KEY_BYTES_MAX = 256;

    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** Each key has one slot, which holds the last row that was written of any of its keys. */
    private final @Nullable Row[] slots = new Row[1 << SLOT_BITS];

    /** The value of a row; null = the database must be asked. */
    byte @Nullable [] get(Table table, byte[] key) {
        Row row = table == Table.HEADS ? slots[slotOf(key)] : null;
        return row != null && Arrays.equals(row.key(), key) ? row.value() : null;
    }

    @Override
    public void put(Table table, byte[] key, byte[] value) {
        if (table == Table.HEADS && key.length <= KEY_BYTES_MAX) {
            slots[slotOf(key)] = new Row(key, value);
        }
    }

    @Override
    public void delete(Table table, byte[] key) {
        if (table == Table.HEADS) {
            slots[slotOf(key)] = null;
        }
    }

    private static int slotOf(byte[] key) {
        return (Arrays.hashCode(key) * GOLDEN_RATIO) >>> (Integer.SIZE - SLOT_BITS);
    }
}
