package io.statehouse.statemachine.storage;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory store, used for the in-memory mode, as the reference model for RocksDB and in fast seeded tests.
 *
 * <p>This object's monitor guards the trees, so a unit is written atomically. A cursor takes the monitor to look up
 * each next row from its current key, so it tolerates concurrent writes.
 */
public final class TreeStore implements Store, Snapshot {
    private final Map<Table, NavigableMap<byte[], byte[]>> trees = new EnumMap<>(Table.class);

    public TreeStore() {
        for (Table table : Table.values()) {
            trees.put(table, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    @Override
    public synchronized byte @Nullable [] get(Table table, byte[] key) {
        return tree(table).get(key);
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        return new TreeCursor(rowsIn(table, range));
    }

    @Override
    public Cursor descending(Table table, KeyRange range) {
        return new TreeCursor(rowsIn(table, range).descendingMap());
    }

    /** Copies the trees but not the rows, which costs a few dozen bytes per row while the snapshot is held. */
    @Override
    public Snapshot snapshot() {
        return copy();
    }

    /** Returns an independent store with the same rows. */
    public synchronized TreeStore copy() {
        TreeStore copy = new TreeStore();
        trees.forEach((table, tree) -> copy.tree(table).putAll(tree));
        return copy;
    }

    @Override
    public synchronized void write(WriteUnit unit) {
        unit.replay(new WriteUnit.Writer() {
            @Override
            public void put(Table table, byte[] key, byte[] value) {
                tree(table).put(key, value);
            }

            @Override
            public void delete(Table table, byte[] key) {
                tree(table).remove(key);
            }
        });
    }

    @Override
    public void requireHealthy() {}

    /** Returns false, because nothing here is durable. */
    @Override
    public boolean flush() {
        return false;
    }

    @Override
    public void checkpoint(Path directory) {
        throw new UnsupportedOperationException("an in-memory store has no files to copy to " + directory);
    }

    /** Returns false, because there are no files. */
    @Override
    public boolean verifyNextFile() {
        return false;
    }

    @Override
    public void close() {}

    private NavigableMap<byte[], byte[]> tree(Table table) {
        NavigableMap<byte[], byte[]> tree = trees.get(table);
        if (tree == null) {
            throw new IllegalStateException("no tree for table " + table);
        }
        return tree;
    }

    /** Returns a live view of a range of the tree. */
    private NavigableMap<byte[], byte[]> rowsIn(Table table, KeyRange range) {
        byte[] to = range.to();
        if (to == null) {
            return tree(table).tailMap(range.from(), true);
        }
        return tree(table).subMap(range.from(), true, range.isBefore(to) ? range.from() : to, false);
    }

    private final class TreeCursor implements Cursor {
        private final NavigableMap<byte[], byte[]> rows;
        /** The key from which to search for the next row; null = the start. */
        private byte @Nullable [] place;

        private boolean isSought;
        private Map.@Nullable Entry<byte[], byte[]> current;

        /** Creates a cursor over rows that are already in iteration order. */
        TreeCursor(NavigableMap<byte[], byte[]> rows) {
            this.rows = rows;
        }

        @Override
        public boolean advance() {
            synchronized (TreeStore.this) {
                if (place == null) {
                    current = rows.firstEntry();
                } else {
                    current = isSought ? rows.ceilingEntry(place) : rows.higherEntry(place);
                }
            }
            if (current == null) {
                return false;
            }
            place = current.getKey();
            isSought = false;
            return true;
        }

        @Override
        public void seek(byte[] key) {
            place = key;
            isSought = true;
        }

        @Override
        public byte[] key() {
            return row().getKey();
        }

        @Override
        public byte[] value() {
            return row().getValue();
        }

        private Map.Entry<byte[], byte[]> row() {
            if (current == null) {
                throw new IllegalStateException("the cursor is not positioned on a row");
            }
            return current;
        }

        @Override
        public void close() {}
    }
}
