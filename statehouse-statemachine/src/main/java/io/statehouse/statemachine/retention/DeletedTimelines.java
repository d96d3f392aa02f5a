package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.event.MadeVersion;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.state.Applied.Trimming;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets go of what timelines held that were deleted, a bounded way by each tick.
 *
 * <p>It goes along the commits of the timeline. Its versions and heads go, with their values in the journal. What stays is what the journal says
 * of its commits, and the names of its keys.
 */
public final class DeletedTimelines {
    /** The last commit may pass them. Ticks come about twice a second, and no caller waits for the deletion. */
    private static final int OPERATIONS_BY_TICK_MAX = 4_000;

    private static final long BYTES_BY_TICK_MAX = 8 << 20;

    private final WriteUnit unit;
    private final Erasure erasure;
    private final Allowance operations;
    private final Allowance bytes;

    /** The work that all ticks of a log entry may do together. */
    public record Budget(Allowance operations, Allowance bytes) {
        public static Budget ofEntry() {
            return new Budget(Allowance.of(OPERATIONS_BY_TICK_MAX), Allowance.of(BYTES_BY_TICK_MAX));
        }

        public static Budget unlimited() {
            return new Budget(Allowance.unlimited(), Allowance.unlimited());
        }
    }

    public DeletedTimelines(WriteUnit unit, Erasure erasure, Budget entry) {
        this.unit = unit;
        this.erasure = erasure;
        this.operations = entry.operations().share(OPERATIONS_BY_TICK_MAX);
        this.bytes = entry.bytes().share(BYTES_BY_TICK_MAX);
    }

    /** Whether some deleted timeline still has values. */
    public static boolean isDue(Rows rows) {
        return rows.first(Table.META, TimelineCodec.deleted()) != null;
    }

    /** Lets go of some more, of one timeline after the other. */
    public Trimming tick() {
        Row next = unit.first(Table.META, TimelineCodec.deleted());
        while (next != null && hasRoom()) {
            TimelineCodec.Deleted deleted = TimelineCodec.decodeDeleted(next);
            CommitTs erasedTo = erase(deleted);
            if (erasedTo == null) {
                unit.delete(Table.META, next.key());
            } else {
                var rest = new TimelineCodec.Deleted(deleted.timeline(), deleted.namespace(), erasedTo);
                unit.put(Table.META, next.key(), TimelineCodec.encode(rest));
            }
            next = unit.first(Table.META, TimelineCodec.deleted());
        }
        return erasure.finish();
    }

    private boolean hasRoom() {
        return operations.hasRoom() && bytes.hasRoom();
    }

    /** Returns the last commit whose values are gone; null when that was the last of all. */
    private @Nullable CommitTs erase(TimelineCodec.Deleted deleted) {
        byte[] namespace = KeyCodec.ofNamespace(deleted.timeline(), deleted.namespace());
        KeyRange rest = KeyRange.ofPrefix(namespace)
                .startingAt(KeyCodec.ofListed(namespace, deleted.erasedTo().next()));
        CommitTs erasedTo = deleted.erasedTo();
        try (Cursor commits = unit.ascending(Table.NAMESPACE_EVENTS, rest)) {
            while (hasRoom()) {
                // To find that there is nothing takes time, too.
                operations.spend(1);
                if (!commits.advance()) {
                    return null;
                }
                erasedTo = KeyCodec.commitTsOfListed(commits.key());
                erase(erasedTo, deleted.timeline());
            }
        }
        return erasedTo;
    }

    /** What a commit has written on the timeline; it may have written on others too. */
    private void erase(CommitTs at, TimelineId timeline) {
        byte[] row = JournalCodec.rowOf(at, unit);
        bytes.spend(row.length);
        for (MadeVersion made : JournalCodec.decodeVersions(row)) {
            if (made.key().agent().timeline().equals(timeline)) {
                operations.spend(1);
                boolean unused = erasure.eraseOlder(made.key(), at.next());
                byte[] key = KeyCodec.ofKey(made.key());
                byte[] head = unit.get(Table.HEADS, key);
                if (head != null && HeadCodec.decode(head).commitTs().equals(at)) {
                    KeyIndexer.remove(key, unit);
                    unit.delete(Table.HEADS, key);
                }
            }
        }
        erasure.finish();
    }
}
