package io.statehouse.statemachine.storage;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Caches the small rows that most reads and commits look up, and their absence.
 *
 * <p>It never differs from the database, and readers take no lock. The single writer blocks the slots of its rows before the
 * database write and fills them afterward. A reader fills a slot only if it has not changed since before the database read.
 */
final class RowCache {
    private static final int SLOT_BITS = 15;

    /** The key and the value together. Limits the cache to 12 MiB. */
    private static final int ROW_BYTES_MAX = 288;

    /** Of {@link Table#META}, only the settings have such short keys. */
    private static final int SETTING_KEY_BYTES_MAX = 2;

    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private enum Marker {
        BLOCKED
    }

    /** @param value null if the table has no such row */
    @SuppressWarnings("ArrayRecordComponent") // compared only by identity
    private record Cached(Table table, byte[] key, byte @Nullable [] value) {}

    /** Direct-mapped. An emptied slot gets a new object, so that a slow reader notices the change. */
    private final AtomicReferenceArray<@Nullable Object> slots = new AtomicReferenceArray<>(1 << SLOT_BITS);

    private final BiFunction<Table, byte[], byte @Nullable []> database;

    RowCache(BiFunction<Table, byte[], byte @Nullable []> database) {
        this.database = database;
    }

    /** Returns the value of a row of any table; null if there is none. */
    byte @Nullable [] get(Table table, byte[] key) {
        if (!isCached(table, key)) {
            return database.apply(table, key);
        }
        int slot = slotOf(table, key);
        Object before = slots.get(slot);
        if (before instanceof Cached row && row.table == table && Arrays.equals(row.key, key)) {
            return row.value;
        }
        byte[] value = database.apply(table, key);
        if (before != Marker.BLOCKED && fits(key, value)) {
            slots.compareAndSet(slot, before, new Cached(table, key.clone(), value));
        }
        return value;
    }

    /** Must precede the database write of a unit. If that fails, its rows stay uncached. */
    void beforeWrite(WriteUnit unit) {
        unit.replay(new SlotWriter(true));
    }

    void afterWrite(WriteUnit unit) {
        unit.replay(new SlotWriter(false));
    }

    private final class SlotWriter implements WriteUnit.Writer {
        private final boolean blocks;

        SlotWriter(boolean blocks) {
            this.blocks = blocks;
        }

        @Override
        public void put(Table table, byte[] key, byte[] value) {
            if (blocks || !fits(key, value)) {
                delete(table, key);
            } else if (isCached(table, key)) {
                slots.set(slotOf(table, key), new Cached(table, key, value));
            }
        }

        @Override
        public void delete(Table table, byte[] key) {
            if (isCached(table, key)) {
                slots.set(slotOf(table, key), blocks ? Marker.BLOCKED : new Object());
            }
        }
    }

    private static boolean isCached(Table table, byte[] key) {
        return switch (table) {
            case HEADS, KEYS, AGENTS, RETENTION -> true;
            case META -> key.length <= SETTING_KEY_BYTES_MAX;
            default -> false;
        };
    }

    private static boolean fits(byte[] key, byte @Nullable [] value) {
        return key.length + (value == null ? 0 : value.length) <= ROW_BYTES_MAX;
    }

    private static int slotOf(Table table, byte[] key) {
        return ((Arrays.hashCode(key) + table.diskName().hashCode()) * GOLDEN_RATIO) >>> (Integer.SIZE - SLOT_BITS);
    }
}
