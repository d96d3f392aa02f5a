package io.statehouse.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the most recently written rows of {@link Table#HEADS}. It saves one of the two lookups of a current read.
 *
 * <p>Only the writer fills it, after the database has the rows, so a slow reader cannot reinsert a stale row. Readers
 * take no lock: they start from a commit that was published after its rows were cached, so they see those rows or newer
 * ones.
 */
final class RecentHeads implements WriteUnit.Writer {
    private static final int SLOT_BITS = 15;

    /** Limits the cache to 12 MiB. */
    private static final int KEY_BYTES_MAX = 256;

    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** Direct-mapped: a slot holds the last row written among the keys that hash to it. */
    private final @Nullable Row[] slots = new Row[1 << SLOT_BITS];

    /** Returns the value of a row; null on a cache miss. */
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
