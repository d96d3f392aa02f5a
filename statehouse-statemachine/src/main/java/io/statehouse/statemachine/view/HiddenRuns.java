package io.statehouse.statemachine.view;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers long runs of an ancestor's keys that a timeline does not see, so that listings skip them with one seek.
 *
 * <p>A timeline does not see an ancestor's key that it has written or deleted itself, or that had no value at the fork. Neither ever
 * changes, so nothing needs to be invalidated. The cache only saves time, and apply does not use it. Thread-safe.
 */
public final class HiddenRuns {
    private static final int RUNS_MAX = 1_024;

    /** Shorter runs are not worth a slot. */
    private static final int RUN_KEYS_MIN = 32;

    /** The least recently stored comes first. */
    private final LinkedHashMap<Start, Run> runs = new LinkedHashMap<>();

    /** The key at which a scan enters a run. {@code key} also identifies the ancestor. */
    private record Start(TimelineId reader, ByteBuffer key, boolean isDescending) {}

    /**
     * The rest of a run.
     *
     * @param since a commit as of which all its keys were hidden
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    private record Run(byte[] last, CommitTs since) {}

    /**
     * Wraps the names of an ancestor. The result gives {@link LineageNames#NEVER} for hidden keys, and leaves known runs of them out.
     *
     * @param at the commit that is read; not before the end of the ancestor's span
     */
    Cursor skip(Cursor names, Rows rows, Lineage lineage, Lineage.Span ancestor, CommitTs at, boolean isDescending) {
        return new Skipping(names, new Reader(rows, lineage, ancestor, at), isDescending);
    }

    private synchronized @Nullable Run find(Start start) {
        return runs.get(start);
    }

    private synchronized void remember(Start start, Run run) {
        runs.putLast(start, run);
        if (runs.size() > RUNS_MAX) {
            runs.pollFirstEntry();
        }
    }

    private record Reader(Rows rows, Lineage lineage, Lineage.Span ancestor, CommitTs at) {
        boolean isHidden(Cursor names) {
            if (KeyCodec.number(names.value()) > ancestor.upTo().value()) {
                return true;
            }
            for (Lineage.Span nearer :
                    lineage.spans().subList(0, lineage.spans().indexOf(ancestor))) {
                byte[] head = rows.get(Table.HEADS, KeyCodec.onTimeline(nearer.timeline(), names.key()));
                if (head != null
                        && !HeadCodec.decode(head)
                                .commitTs()
                                .isAfter(nearer.asOf(at).upTo())) {
                    return true;
                }
            }
            return false;
        }
    }

    private final class Skipping implements Cursor {
        private final Cursor names;
        private final Reader reader;
        private final boolean isDescending;

        /** The run that the current key belongs to; null = the key is not hidden. */
        private @Nullable Start start;

        private byte[] current = new byte[0];
        private byte[] last = current;
        private int keys;

        Skipping(Cursor names, Reader reader, boolean isDescending) {
            this.names = names;
            this.reader = reader;
            this.isDescending = isDescending;
        }

        @Override
        public boolean advance() {
            if (!names.advance()) {
                endRun();
                return false;
            }
            current = names.key();
            if (!reader.isHidden(names)) {
                endRun();
                return true;
            }
            last = current;
            keys++;
            if (start == null) {
                start = new Start(reader.lineage.timeline(), ByteBuffer.wrap(last), isDescending);
                Run known = find(start);
                if (known != null && !known.since.isAfter(reader.at)) {
                    last = known.last;
                    keys = RUN_KEYS_MIN;
                    names.seek(last);
                }
            }
            return true;
        }

        @Override
        public void seek(byte[] key) {
            endRun();
            names.seek(key);
        }

        @Override
        public byte[] key() {
            return current;
        }

        @Override
        public byte[] value() {
            return start == null ? names.value() : KeyCodec.ofNumber(LineageNames.NEVER);
        }

        @Override
        public void close() {
            endRun();
            names.close();
        }

        private void endRun() {
            if (start != null && keys >= RUN_KEYS_MIN) {
                remember(start, new Run(last, reader.at));
            }
            start = null;
            keys = 0;
        }
    }
}
