package io.statehouse.statemachine.storage;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The store in memory: the in-memory mode, the model RocksDB is compared with, and the engine of fast seeded tests.
 *
 * <p>The monitor of this object guards the trees: a unit goes in as a whole, and a cursor finds its next row under it,
 * from the key it stands on, so that it survives whatever was written in between.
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

    /** Copies the trees, not the rows: costs a few dozen bytes per row for as long as it is held. */
    @Override
    public Snapshot snapshot() {
        return copy();
    }

    /** A store of its own with the same rows. */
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

    /** Nothing here survives the process. */
    @Override
    public boolean flush() {
        return false;
    }

    @Override
    public void checkpoint(Path directory) {
        throw new UnsupportedOperationException("an in-memory store has no files to copy to " + directory);
    }

    /** Memory has no files. */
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

    /** What the tree has of a range, now and later. */
    private NavigableMap<byte[], byte[]> rowsIn(Table table, KeyRange range) {
        byte[] to = range.to();
        if (to == null) {
            return tree(table).tailMap(range.from(), true);
        }
        return tree(table).subMap(range.from(), true, range.isBefore(to) ? range.from() : to, false);
    }

    private final class TreeCursor implements Cursor {
        private final NavigableMap<byte[], byte[]> rows;
        /** From where the next row is looked for; null = the beginning. */
        private byte @Nullable [] place;

        private boolean isSought;
        private Map.@Nullable Entry<byte[], byte[]> current;

        /** @param rows in the order of the walk */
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
