package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Timelines;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the inherited values of a timeline whose deadline its parent has already processed.
 *
 * <p>{@link KeyExpirations} passes a deadline on to the timelines that exist when it is due. A timeline forked from the past
 * misses those between its fork point and its creation. The parent deleted or overwrote each such key in that interval,
 * so a scan of the parent's commits finds them all. The scan runs in steps bounded by keys and bytes.
 */
public final class InheritedDeadlines {
    /** A step can exceed the limits by one commit. */
    private static final int KEYS_PER_STEP = 4_000;

    private static final long BYTES_PER_STEP = 8 << 20;

    private final KeyExpirations deadlines;
    private final KeyHeads heads;
    private final WriteUnit unit;
    private int keys;
    private long bytes;

    public InheritedDeadlines(KeyExpirations deadlines, KeyHeads heads, WriteUnit unit) {
        this.deadlines = deadlines;
        this.heads = heads;
        this.unit = unit;
    }

    /** Schedules a scan of the parent's commits after the fork point, through {@code last}. */
    public static void schedule(LiveTimeline timeline, CommitTs last, WriteUnit unit) {
        if (last.isAfter(timeline.parent().upTo())) {
            save(timeline.timeline(), timeline.parent().upTo(), last, unit);
        }
    }

    /** Returns whether a scan is unfinished. */
    public static boolean isDue(Rows rows) {
        return rows.first(Table.META, TimelineCodec.deadlineScans()) != null;
    }

    /** Runs one step of the scheduled scans, oldest timeline first. */
    public void step() {
        Row row = unit.first(Table.META, TimelineCodec.deadlineScans());
        while (row != null && hasRoom()) {
            keys++;
            LiveTimeline timeline = Timelines.find(unit, TimelineCodec.timelineOf(row.key()));
            ByteBuffer range = ByteBuffer.wrap(row.value());
            CommitTs scanned = new CommitTs(range.getLong());
            CommitTs last = new CommitTs(range.getLong());
            CommitTs reached = timeline == null ? null : scan(timeline, scanned, last);
            if (timeline == null || reached == null) {
                unit.delete(Table.META, row.key());
            } else {
                save(timeline.timeline(), reached, last, unit);
            }
            row = unit.first(Table.META, TimelineCodec.deadlineScans());
        }
    }

    private boolean hasRoom() {
        return keys < KEYS_PER_STEP && bytes < BYTES_PER_STEP;
    }

    /** Returns the last commit read, or null if the scan is complete. */
    private @Nullable CommitTs scan(LiveTimeline timeline, CommitTs scanned, CommitTs last) {
        byte[] parent = KeyCodec.ofNamespace(timeline.parent().timeline(), timeline.namespace());
        KeyRange rest =
                KeyRange.between(KeyCodec.ofListed(parent, scanned.next()), KeyCodec.ofListed(parent, last.next()));
        CommitTs reached = scanned;
        try (Cursor commits = unit.ascending(Table.NAMESPACE_EVENTS, rest)) {
            while (hasRoom()) {
                if (!commits.advance()) {
                    return null;
                }
                reached = KeyCodec.commitTsOfListed(commits.key());
                scan(reached, timeline);
            }
        }
        return reached;
    }

    private void scan(CommitTs commit, LiveTimeline timeline) {
        byte[] row = JournalCodec.rowOf(commit, unit);
        bytes += row.length;
        for (CreatedVersion made : JournalCodec.decodeVersions(row)) {
            keys++;
            Agent agent = made.key().agent();
            if (agent.timeline().equals(timeline.parent().timeline())
                    && agent.namespace().equals(timeline.namespace())) {
                Key key = new Agent(timeline.timeline(), agent.namespace(), agent.id())
                        .key(made.key().name());
                long expiresMillis = heads.headOf(key).expiresMillis();
                if (expiresMillis != 0) {
                    deadlines.schedule(key, expiresMillis, unit);
                }
            }
        }
    }

    private static void save(TimelineId timeline, CommitTs scanned, CommitTs last, WriteUnit unit) {
        byte[] range = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(scanned.value())
                .putLong(last.value())
                .array();
        unit.put(Table.META, TimelineCodec.deadlineScanKey(timeline), range);
    }
}
