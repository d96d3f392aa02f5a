package io.statehouse.statemachine.storage;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An atomic batch of writes that can be read before it is written to the store.
 *
 * <p>Each table has an overlay; reads check the overlay first and then the underlying store. Not thread-safe.
 */
public final class WriteUnit implements Rows, AutoCloseable {
    /** The overlay's sentinel for a deleted row; compared by identity. */
    private static final byte[] DELETED = new byte[0];

    private final Rows store;
    private final Map<Table, PendingRows> overlays = new EnumMap<>(Table.class);
    private final Map<Table, Cursor> seekers = new EnumMap<>(Table.class);
    private int rowCount;

    /**
     * Creates an empty unit.
     *
     * @param store the underlying rows, which reads fall through to
     */
    public WriteUnit(Rows store) {
        this.store = store;
    }

    /** Puts a row. The arrays are not copied and must not be modified. */
    public void put(Table table, byte[] key, byte[] value) {
        stage(table, key, value);
    }

    public void delete(Table table, byte[] key) {
        stage(table, key, DELETED);
    }

    /** Deletes every row that another unit puts or deletes. */
    public void deleteRowsOf(WriteUnit other) {
        other.overlays.forEach((table, overlay) -> overlay.forEach((key, value) -> delete(table, key)));
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        PendingRows overlay = overlays.get(table);
        byte[] pending = overlay == null ? null : overlay.get(key);
        if (pending == null) {
            return store.get(table, key);
        }
        return isDeleted(pending) ? null : pending;
    }

    @Override
    public @Nullable Row first(Table table, KeyRange range) {
        Row beneath = firstBeneath(table, range);
        PendingRows overlay = overlays.get(table);
        Row pending = overlay == null ? null : overlay.first(range.from());
        if (pending == null || range.isBeyond(pending.key())) {
            return beneath;
        }
        if (beneath != null && Arrays.compareUnsigned(beneath.key(), pending.key()) < 0) {
            return beneath;
        }
        return isDeleted(pending.value()) ? firstNotDeleted(table, range) : pending;
    }

    private @Nullable Row firstNotDeleted(Table table, KeyRange range) {
        try (Cursor merged = ascending(table, range)) {
            return merged.advance() ? new Row(merged.key(), merged.value()) : null;
        }
    }

    private @Nullable Row firstBeneath(Table table, KeyRange range) {
        // Reuses the iterator: opening one costs more than a seek, and a unit reads the same table repeatedly.
        Cursor seeker = seekers.computeIfAbsent(table, t -> store.ascending(t, KeyRange.all()));
        seeker.seek(range.from());
        return seeker.advance() && !range.isBeyond(seeker.key()) ? new Row(seeker.key(), seeker.value()) : null;
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        return new MergedCursor(this, table, range, store.ascending(table, range));
    }

    /** Returns the number of rows that this unit puts or deletes. */
    public int rowCount() {
        return rowCount;
    }

    /** Passes every row to a writer, in table order and then ascending key order, which stores insert fastest. */
    public void replay(Writer writer) {
        overlays.forEach((table, overlay) -> overlay.forEach((key, value) -> {
            if (isDeleted(value)) {
                writer.delete(table, key);
            } else {
                writer.put(table, key, value);
            }
        }));
    }

    @Override
    public void close() {
        seekers.values().forEach(Cursor::close);
        seekers.clear();
    }

    private void stage(Table table, byte[] key, byte[] value) {
        if (overlays.computeIfAbsent(table, t -> new PendingRows()).put(key, value)) {
            rowCount++;
        }
    }

    private Iterator<Row> pendingFrom(Table table, byte[] key) {
        PendingRows overlay = overlays.get(table);
        return overlay == null ? Collections.emptyIterator() : overlay.from(key);
    }

    @SuppressWarnings("ReferenceEquality") // an empty array is a valid value; only this instance marks a delete
    private static boolean isDeleted(byte[] value) {
        return value == DELETED;
    }

    /** Receives the rows of a unit when it is written. */
    public interface Writer {
        void put(Table table, byte[] key, byte[] value);

        void delete(Table table, byte[] key);
    }

    /** Merges the overlay with the underlying store; the overlay wins where both have a key. */
    private static final class MergedCursor implements Cursor {
        private final WriteUnit unit;
        private final Table table;
        private final KeyRange range;
        private final Cursor beneath;
        private Iterator<Row> pending = Collections.emptyIterator();
        private @Nullable Row nextPending;
        private boolean hasBeneath;

        /** The first seek is lazy, so a caller that seeks does not also pay for a seek to the start of the range. */
        private boolean isUnused = true;

        private Row current = new Row(new byte[0], new byte[0]);

        MergedCursor(WriteUnit unit, Table table, KeyRange range, Cursor beneath) {
            this.unit = unit;
            this.table = table;
            this.range = range;
            this.beneath = beneath;
        }

        @Override
        public void seek(byte[] key) {
            byte[] from = range.isBefore(key) ? range.from() : key;
            isUnused = false;
            pending = unit.pendingFrom(table, from);
            nextPending = takePending();
            beneath.seek(from);
            hasBeneath = beneath.advance();
        }

        @Override
        public boolean advance() {
            if (isUnused) {
                seek(range.from());
            }
            while (nextPending != null || hasBeneath) {
                current = takeNext();
                if (!isDeleted(current.value())) {
                    return true;
                }
            }
            return false;
        }

        private Row takeNext() {
            int order = nextPending == null
                    ? 1
                    : hasBeneath ? Arrays.compareUnsigned(nextPending.key(), beneath.key()) : -1;
            if (nextPending == null || order > 0) {
                Row row = new Row(beneath.key(), beneath.value());
                hasBeneath = beneath.advance();
                return row;
            }
            if (order == 0) {
                hasBeneath = beneath.advance();
            }
            Row row = nextPending;
            nextPending = takePending();
            return row;
        }

        private @Nullable Row takePending() {
            if (!pending.hasNext()) {
                return null;
            }
            Row row = pending.next();
            return range.isBeyond(row.key()) ? null : row;
        }

        @Override
        public byte[] key() {
            return current.key();
        }

        @Override
        public byte[] value() {
            return current.value();
        }

        @Override
        public void close() {
            beneath.close();
        }
    }
}
