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
 * The rows of one table that a unit will write: found by their key at once, and sorted when a reader needs an order.
 *
 * <p>Most tables get their rows in order or nearly so, and most are asked for single rows only. Deletes stand here as values
 * that {@link WriteUnit} knows. For one thread.
 */
final class PendingRows {
    private static final byte[] NOTHING = new byte[0];
    private static final int FIRST_ROWS = 16;

    /** So few new rows are inserted one by one: a sort compares all rows, which is quadratic when reads and writes alternate. */
    private static final int INSERTED_ROWS_MAX = 32;

    /** The first {@link #ordered} in the order of their keys, those after them as they came. */
    private Pending[] rows = new Pending[FIRST_ROWS];

    private int size;
    private int ordered;

    private final Map<Pending, Pending> byKey = new HashMap<>();

    /**
     * A row, equal to any other of its key; another value takes the place of the one before. Names in keys are their writers'
     * choice, and those of one hash are found by their order, not by a walk.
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

    /** Puts a row; whether there was none under its key. */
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

    /** Hands on the key and the value of each row, ascending. */
    void forEach(BiConsumer<byte[], byte[]> taker) {
        order();
        for (int index = 0; index < size; index++) {
            taker.accept(rows[index].key, rows[index].value);
        }
    }

    /** The rows from a key on, ascending. No row may be added meanwhile. */
    Iterator<Row> from(byte[] key) {
        order();
        return new Ascending(firstAt(key));
    }

    /** The first row at or behind a key; null when there is none. */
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

    /** Puts the rows in the order of their keys. What is in order already is one run to the sort, and costs a glance. */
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
