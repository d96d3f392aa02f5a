package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.event.CreatedVersion;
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
 * Removes the data of deleted timelines, a bounded amount per tick.
 *
 * <p>It scans the timeline's commits and deletes its versions, its heads and its values in the journal. The journal's
 * commit metadata and the key names remain.
 */
public final class DeletedTimelines {
    /** A tick may exceed these limits by one commit. Ticks run about twice a second; no caller waits for them. */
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

    /** Returns whether any deleted timeline still has values. */
    public static boolean isDue(Rows rows) {
        return rows.first(Table.META, TimelineCodec.deleted()) != null;
    }

    /** Removes the next batch of data, one timeline after another. */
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

    /** Returns the last commit whose values were removed; null if the timeline is finished. */
    private @Nullable CommitTs erase(TimelineCodec.Deleted deleted) {
        byte[] namespace = KeyCodec.ofNamespace(deleted.timeline(), deleted.namespace());
        KeyRange rest = KeyRange.ofPrefix(namespace)
                .startingAt(KeyCodec.ofListed(namespace, deleted.erasedTo().next()));
        CommitTs erasedTo = deleted.erasedTo();
        try (Cursor commits = unit.ascending(Table.NAMESPACE_EVENTS, rest)) {
            while (hasRoom()) {
                // An empty scan also has a cost.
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

    /** Erases a commit's writes to one timeline; the commit may have written to others too. */
    private void erase(CommitTs at, TimelineId timeline) {
        byte[] row = JournalCodec.rowOf(at, unit);
        bytes.spend(row.length);
        for (CreatedVersion made : JournalCodec.decodeVersions(row)) {
            if (made.key().agent().timeline().equals(timeline)) {
                operations.spend(1);
                boolean _ = erasure.eraseOlder(made.key(), at.next());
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
