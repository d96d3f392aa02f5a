package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A cursor on a RocksDB iterator; sees the table as it was when the cursor was opened. */
final class RocksCursor implements Cursor {
    private final Table table;
    private final ReadOptions options;
    private final @Nullable Slice bound;
    private final RocksIterator iterator;
    private final KeyRange range;
    private final boolean isDescending;

    /** The first seek is lazy, so a caller that seeks does not also pay for a seek to the start of the range. */
    private boolean isUnused = true;

    private boolean isPlaced;
    private byte @Nullable [] key;

    /**
     * Opens a cursor.
     *
     * @param options owned by this cursor from now on
     * @param open creates the iterator
     */
    RocksCursor(
            Table table,
            ReadOptions options,
            Function<ReadOptions, RocksIterator> open,
            KeyRange range,
            boolean isDescending) {
        this.table = table;
        this.options = options;
        // Without a bound, the step past the last row would walk over every tombstone that follows the range.
        byte[] end = isDescending ? range.from() : range.to();
        this.bound = end == null || end.length == 0 ? null : new Slice(end);
        if (bound != null && isDescending) {
            options.setIterateLowerBound(bound);
        } else if (bound != null) {
            options.setIterateUpperBound(bound);
        }
        this.iterator = open.apply(options);
        this.range = range;
        this.isDescending = isDescending;
    }

    @Override
    public boolean advance() {
        if (isUnused) {
            place(null);
        }
        if (isPlaced) {
            isPlaced = false;
        } else if (key != null) {
            move();
        }
        key = keyInRange();
        return key != null;
    }

    @Override
    public void seek(byte[] target) {
        place(target);
    }

    /** Seeks to the target, or to the start of the range if it is null. */
    private void place(byte @Nullable [] target) {
        isUnused = false;
        isPlaced = true;
        if (!isDescending) {
            iterator.seek(target == null || range.isBefore(target) ? range.from() : target);
        } else if (target == null || range.isBeyond(target)) {
            seekEnd();
        } else {
            iterator.seekForPrev(target);
        }
    }

    @Override
    public byte[] key() {
        return requireRow();
    }

    private byte[] requireRow() {
        if (key == null) {
            throw new IllegalStateException("the cursor is not positioned on a row of " + table);
        }
        return key;
    }

    @Override
    public byte[] value() {
        requireRow();
        return iterator.value();
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        if (bound != null) {
            bound.close();
        }
    }

    private void move() {
        if (isDescending) {
            iterator.prev();
        } else {
            iterator.next();
        }
    }

    /** Seeks to the last row before the exclusive end of the range. */
    private void seekEnd() {
        byte[] to = range.to();
        if (to == null) {
            iterator.seekToLast();
        } else {
            iterator.seekForPrev(to);
            if (iterator.isValid() && range.isBeyond(iterator.key())) {
                iterator.prev();
            }
        }
    }

    private byte @Nullable [] keyInRange() {
        if (iterator.isValid()) {
            byte[] found = iterator.key();
            return range.holds(found) ? found : null;
        }
        try {
            // An iterator also becomes invalid when a block cannot be read; that must not look like the end.
            iterator.status();
        } catch (RocksDBException e) {
            throw new StoreFailedException("cannot read table " + table + "; this replica must stop", e);
        }
        return null;
    }
}
