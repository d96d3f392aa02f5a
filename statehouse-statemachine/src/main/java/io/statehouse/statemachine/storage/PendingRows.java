package io.statehouse.statemachine.storage;

import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A unit's pending rows for one table, with hash lookup by key and lazy sorting for ordered reads.
 *
 * <p>Most tables receive their rows nearly in order and serve only point lookups. Deletes are stored as a sentinel
 * value that {@link WriteUnit} defines. Not thread-safe.
 */
final class PendingRows {
    private static final byte[] NOTHING = new byte[0];
    private static final int FIRST_ROWS = 16;

    /** Up to this many new rows are inserted one by one. Full sorts are quadratic when reads and writes alternate. */
    private static final int INSERTED_ROWS_MAX = 32;

    /** The first {@link #ordered} rows are in key order; the rest are in insertion order. */
    private Pending[] rows = new Pending[FIRST_ROWS];

    private int size;
    private int ordered;

    private final Map<Pending, Pending> byKey = new HashMap<>();

    /**
     * A row whose equality depends only on its key; a later put replaces its value. It is comparable because users
     * choose the names in keys, and the hash map then resolves collisions with a tree instead of a linear search.
     */
    private static final class Pending implements Comparable<Pending> {
        private final byte[] key;
        private final int hash;
        private byte[] value;

        Pending(byte[] key, byte[] value) {
            this.key = key;
            this.hash = Arrays.hashCode(key);
            this.value = value;
        }

        @Override
        public int compareTo(Pending other) {
            return Arrays.compareUnsigned(key, other.key);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Pending row && Arrays.equals(key, row.key);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** Puts a row and returns whether its key is new. */
    boolean put(byte[] key, byte[] value) {
        Pending row = new Pending(key, value);
        Pending known = byKey.putIfAbsent(row, row);
        if (known != null) {
            known.value = value;
            return false;
        }
        if (size == rows.length) {
            rows = Arrays.copyOf(rows, 2 * size);
        }
        rows[size++] = row;
        return true;
    }

    byte @Nullable [] get(byte[] key) {
        Pending row = byKey.get(new Pending(key, NOTHING));
        return row == null ? null : row.value;
    }

    /** Passes each key and value to the consumer, in ascending order. */
    void forEach(BiConsumer<byte[], byte[]> taker) {
        order();
        for (int index = 0; index < size; index++) {
            taker.accept(rows[index].key, rows[index].value);
        }
    }

    /** Returns the rows at or after a key, in ascending order. No row may be added during the iteration. */
    Iterator<Row> from(byte[] key) {
        order();
        return new Ascending(firstAt(key));
    }

    /** Returns the first row at or after a key; null if there is none. */
    @Nullable
    Row first(byte[] key) {
        order();
        int index = firstAt(key);
        return index == size ? null : new Row(rows[index].key, rows[index].value);
    }

    private final class Ascending implements Iterator<Row> {
        private final int rowsThen = size;
        private int next;

        Ascending(int next) {
            this.next = next;
        }

        @Override
        public boolean hasNext() {
            return next < rowsThen;
        }

        @Override
        public Row next() {
            if (rowsThen != size) {
                throw new ConcurrentModificationException("rows were added to a unit during iteration");
            }
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Pending row = rows[next++];
            return new Row(row.key, row.value);
        }
    }

    private int firstAt(byte[] key) {
        int found = Arrays.binarySearch(rows, 0, size, new Pending(key, NOTHING));
        return found < 0 ? ~found : found;
    }

    /** Sorts the rows by key. The sorted prefix is a single run for the merge sort, so it costs little. */
    private void order() {
        if (size - ordered > INSERTED_ROWS_MAX) {
            Arrays.sort(rows, 0, size);
            ordered = size;
        }
        for (; ordered < size; ordered++) {
            Pending row = rows[ordered];
            int place = ~Arrays.binarySearch(rows, 0, ordered, row);
            System.arraycopy(rows, place, rows, place + 1, ordered - place);
            rows[place] = row;
        }
    }
}
