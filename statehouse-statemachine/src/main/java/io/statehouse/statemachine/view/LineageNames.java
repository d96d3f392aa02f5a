package io.statehouse.statemachine.view;

import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Merges the names that a table lists for a timeline and for its ancestors, without duplicates.
 *
 * <p>A name that is not visible on the timeline is still returned, with the commit {@code NEVER}, so that the reader
 * can count the cost of skipping it.
 */
final class LineageNames implements Cursor {
    static final long NEVER = Long.MAX_VALUE;

    private final TimelineId timeline;
    private final List<Part> parts;
    private final boolean isDescending;
    private byte[] key = new byte[0];
    private long since;

    private LineageNames(Lineage lineage, Function<Lineage.Span, Cursor> opening, boolean isDescending) {
        this.timeline = lineage.timeline();
        this.parts = lineage.spans().stream()
                .map(span -> new Part(opening.apply(span), span))
                .toList();
        this.isDescending = isDescending;
    }

    /** Opens an ascending cursor over the names in a range, which is given in the timeline's own keys. */
    static Cursor ascending(Rows rows, Table table, KeyRange range, Lineage lineage) {
        return merge(lineage, span -> rows.ascending(table, on(span.timeline(), range)), false);
    }

    /** Opens a descending cursor over the names in a range, which is given in the timeline's own keys. */
    static Cursor descending(Store store, Table table, KeyRange range, Lineage lineage) {
        return merge(lineage, span -> store.descending(table, on(span.timeline(), range)), true);
    }

    /** Merges one cursor for each span of a lineage. */
    static Cursor merge(Lineage lineage, Function<Lineage.Span, Cursor> opening, boolean isDescending) {
        return lineage.isMain()
                ? opening.apply(lineage.spans().getFirst())
                : new LineageNames(lineage, opening, isDescending);
    }

    static KeyRange on(TimelineId timeline, KeyRange range) {
        if (KeyCodec.timelineOf(range.from()).equals(timeline)) {
            return range;
        }
        byte[] to = range.to();
        return KeyRange.between(
                KeyCodec.onTimeline(timeline, range.from()), to == null ? null : KeyCodec.onTimeline(timeline, to));
    }

    @Override
    public boolean advance() {
        Part next = null;
        for (Part part : parts) {
            if (part.hasRow() && (next == null || isBefore(part, next))) {
                next = part;
            }
        }
        if (next == null) {
            return false;
        }
        key = KeyCodec.onTimeline(timeline, next.cursor.key());
        since = NEVER;
        for (Part part : parts) {
            if (part.hasRow() && compare(part.cursor.key(), key) == 0) {
                since = Math.min(since, part.since());
                part.isRead = false;
            }
        }
        return true;
    }

    private boolean isBefore(Part one, Part other) {
        int compared = compare(one.cursor.key(), other.cursor.key());
        return isDescending ? compared > 0 : compared < 0;
    }

    /** Compares two keys, ignoring their timeline numbers. */
    private static int compare(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, Integer.BYTES, one.length, other, Integer.BYTES, other.length);
    }

    @Override
    public void seek(byte[] target) {
        for (Part part : parts) {
            part.cursor.seek(KeyCodec.onTimeline(part.span.timeline(), target));
            part.isRead = false;
        }
    }

    @Override
    public byte[] key() {
        return key;
    }

    /** Returns the commit since which the timeline has the name. */
    @Override
    public byte[] value() {
        return KeyCodec.ofNumber(since);
    }

    @Override
    public void close() {
        parts.forEach(part -> part.cursor.close());
    }

    /** The cursor of one timeline, and whether its current row is still to be returned. */
    private static final class Part {
        private final Cursor cursor;
        private final Lineage.Span span;
        private boolean isRead;
        private boolean hasRow;

        Part(Cursor cursor, Lineage.Span span) {
            this.cursor = cursor;
            this.span = span;
        }

        boolean hasRow() {
            if (!isRead) {
                hasRow = cursor.advance();
                isRead = true;
            }
            return hasRow;
        }

        long since() {
            long commit = KeyCodec.number(cursor.value());
            return commit > span.upTo().value() ? NEVER : commit;
        }
    }
}
