package io.statehouse.statemachine.view;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks up versions of a timeline's keys as of a commit, falling back to its ancestors.
 *
 * <p>Version numbers continue across a fork, so the nearest timeline that has any version has the newest.
 */
final class LineageVersions implements AutoCloseable {
    private final List<Part> parts;
    /** The index of the part in which {@link #newestUpToVersion} found a version. */
    private int foundPart;

    /** The versions on one timeline. A key's bytes differ between timelines only in the timeline number. */
    private record Part(TimelineId timeline, KeyVersions versions) {
        private byte[] key(byte[] key) {
            return KeyCodec.onTimeline(timeline, key);
        }
    }

    /** Creates a reader that ignores the versions of commits after {@code at}. */
    LineageVersions(Rows rows, Lineage lineage, CommitTs at) {
        this.parts = new ArrayList<>(lineage.spans().size());
        for (Lineage.Span span : lineage.spans()) {
            parts.add(new Part(
                    span.timeline(), new KeyVersions(rows, span.asOf(at).upTo())));
        }
    }

    /** Returns the newest version of a key; null if there is none. */
    @Nullable
    StoredEntry newest(byte[] key) {
        for (Part part : parts) {
            StoredEntry found = part.versions.newest(part.key(key));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the newest version of a key without its value; null if there is none. */
    @Nullable
    KeyHead newestHead(byte[] key) {
        for (Part part : parts) {
            KeyHead found = part.versions.newestHead(part.key(key));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the row of one version; null if there is none. */
    @Nullable
    Row ofVersion(byte[] key, long version) {
        for (Part part : parts) {
            Row found = part.versions.ofVersion(part.key(key), version);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the newest version of a key at or below {@code version}; null if there is none. */
    @Nullable
    Row newestUpToVersion(byte[] key, long version) {
        for (foundPart = 0; foundPart < parts.size(); foundPart++) {
            Part part = parts.get(foundPart);
            Row found = part.versions.newestUpToVersion(part.key(key), version);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the version before the one returned last; null if there is none. */
    @Nullable
    Row older(byte[] key) {
        Part part = parts.get(foundPart);
        Row found = part.versions.older(part.key(key));
        while (found == null && foundPart + 1 < parts.size()) {
            Part next = parts.get(++foundPart);
            found = next.versions.newestUpToVersion(next.key(key), Long.MAX_VALUE);
        }
        return found;
    }

    @Override
    public void close() {
        parts.forEach(part -> part.versions.close());
    }
}
