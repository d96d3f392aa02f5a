package io.statehouse.statemachine.storage;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures the garbage that a write unit leaves on disk, before the unit is written.
 *
 * <p>RocksDB schedules compactions by the size of new files. A tombstone or an erased journal row is tiny however large the value
 * it replaces, so RocksDB never notices that space could be reclaimed. Used by the writer thread only.
 */
final class GarbageMeter implements WriteUnit.Writer {
    /** Bounds the extra reads of one unit. Further rows are assumed to have the average size of those already read. */
    private static final long READ_BYTES_MAX = 8L << 20;

    /**
     * The weight of a tombstone in a table that is scanned. Each scan steps over it, so a few thousand must trigger a compaction
     * although they occupy little space.
     */
    static final long SCANNED_TOMBSTONE_BYTES = 1L << 10;

    private final StoredRows stored;
    private final Map<Table, Tally> tallies = new EnumMap<>(Table.class);

    /** The largest key of the journal. A put at or below it overwrites a commit. */
    private byte @Nullable [] journalEnd;

    /** The rows in the database before the unit. */
    interface StoredRows {
        /** Returns the length of the row's value, or 0 if there is no such row. */
        int valueBytes(Table table, byte[] key);

        /** Returns the largest key of the table, or an empty array if it has no rows. */
        byte[] lastKey(Table table);
    }

    private static final class Tally {
        private Garbage garbage;
        private long rowsRead;
        private long bytesRead;

        Tally(byte[] key) {
            garbage = new Garbage(0, key, key);
        }
    }

    GarbageMeter(StoredRows stored) {
        this.stored = stored;
    }

    /** Whether rows of the table can hold user values or parts of them. Other rows are counted by their keys. */
    static boolean holdsValues(Table table) {
        return table == Table.JOURNAL || table == Table.VERSIONS || table == Table.READERS;
    }

    /** Whether requests scan ranges of the table in which rows are deleted all the time. */
    static boolean isScanned(Table table) {
        return table == Table.META || table == Table.DEADLINES;
    }

    /** Returns the garbage that writing the unit will create, by table. */
    Map<Table, Garbage> measure(WriteUnit unit) {
        tallies.clear();
        unit.replay(this);
        if (tallies.isEmpty()) {
            return Map.of();
        }
        Map<Table, Garbage> garbage = new EnumMap<>(Table.class);
        tallies.forEach((table, tally) -> garbage.put(table, tally.garbage));
        return Collections.unmodifiableMap(garbage);
    }

    @Override
    public void put(Table table, byte[] key, byte[] value) {
        if (table != Table.JOURNAL) {
            return;
        }
        if (journalEnd == null) {
            journalEnd = stored.lastKey(table);
        }
        if (Arrays.compareUnsigned(key, journalEnd) > 0) {
            journalEnd = key;
        } else {
            count(table, key);
        }
    }

    @Override
    public void delete(Table table, byte[] key) {
        count(table, key);
    }

    private void count(Table table, byte[] key) {
        Tally tally = tallies.computeIfAbsent(table, _ -> new Tally(key));
        long bytes = key.length + (holdsValues(table) ? valueBytes(table, key, tally) : 0);
        if (isScanned(table)) {
            bytes = Math.max(bytes, SCANNED_TOMBSTONE_BYTES);
        }
        tally.garbage = tally.garbage.plus(new Garbage(bytes, key, key));
    }

    private long valueBytes(Table table, byte[] key, Tally tally) {
        if (tally.bytesRead >= READ_BYTES_MAX) {
            return tally.bytesRead / tally.rowsRead;
        }
        int bytes = stored.valueBytes(table, key);
        tally.rowsRead++;
        tally.bytesRead += bytes;
        return bytes;
    }
}
