package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import org.jspecify.annotations.Nullable;

/** A store that counts what is read from it and written to it, and can fail a write as a crash would. */
public final class MeteredStore extends ForwardingStore {
    private long rowsRead;
    private long bytesRead;
    private long largestUnitBytes;
    private int writesLeft = Integer.MAX_VALUE;

    public MeteredStore(Store store) {
        super(store);
    }

    public void reset() {
        rowsRead = 0;
        bytesRead = 0;
        largestUnitBytes = 0;
    }

    /** Lookups and cursor steps since the last reset. */
    public long rowsRead() {
        return rowsRead;
    }

    public long bytesRead() {
        return bytesRead;
    }

    public long largestUnitBytes() {
        return largestUnitBytes;
    }

    public void failAfter(int writes) {
        writesLeft = writes;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] value = store.get(table, key);
        rowsRead++;
        bytesRead += value == null ? 0 : value.length;
        return value;
    }

    @Override
    public @Nullable Row first(Table table, KeyRange range) {
        try (Cursor cursor = ascending(table, range)) {
            return cursor.advance() ? new Row(cursor.key(), cursor.value()) : null;
        }
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        return new MeteredCursor(store.ascending(table, range));
    }

    @Override
    public Cursor descending(Table table, KeyRange range) {
        return new MeteredCursor(store.descending(table, range));
    }

    @Override
    public void write(WriteUnit unit) {
        if (writesLeft-- <= 0) {
            throw new StoreFailedException("the test ends the process here");
        }
        long[] bytes = {0};
        unit.replay(new WriteUnit.Writer() {
            @Override
            public void put(Table table, byte[] key, byte[] value) {
                bytes[0] += key.length + value.length;
            }

            @Override
            public void delete(Table table, byte[] key) {
                bytes[0] += key.length;
            }
        });
        largestUnitBytes = Math.max(largestUnitBytes, bytes[0]);
        store.write(unit);
    }

    private final class MeteredCursor implements Cursor {
        private final Cursor cursor;

        MeteredCursor(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean advance() {
            rowsRead++;
            return cursor.advance();
        }

        @Override
        public void seek(byte[] key) {
            cursor.seek(key);
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public byte[] value() {
            byte[] value = cursor.value();
            bytesRead += value.length;
            return value;
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
