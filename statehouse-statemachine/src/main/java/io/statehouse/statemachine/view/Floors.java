package io.statehouse.statemachine.view;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads retention floors, the oldest commits as of which namespaces and their timelines can be read. */
public final class Floors {
    private Floors() {}

    /** Returns the namespaces whose conversations expire, each with its idle time in milliseconds. */
    public static SortedMap<String, Long> idleTimes(Rows rows) {
        SortedMap<String, Long> times = new TreeMap<>();
        policies(rows).forEach((namespace, policy) -> {
            if (policy.idleMillis() > 0) {
                times.put(namespace, policy.idleMillis());
            }
        });
        return times;
    }

    /** Returns the retention policies that have a rule, by namespace. */
    public static SortedMap<String, RetentionLimits> policies(Rows rows) {
        SortedMap<String, RetentionLimits> policies = new TreeMap<>();
        byte[] main = KeyCodec.ofTimeline(TimelineId.MAIN);
        for (Row row : rows.all(Table.RETENTION, KeyRange.ofPrefix(main))) {
            RetentionLimits policy = RetentionCodec.decode(row.value()).policy();
            if (!policy.equals(RetentionLimits.NONE)) {
                policies.put(KeyCodec.lastText(row.key(), main.length), policy);
            }
        }
        return policies;
    }

    /** Returns the retention state of a namespace. A timeline other than main keeps everything that was written on it. */
    public static Retained find(Rows rows, TimelineId timeline, String namespace) {
        byte[] row = rows.get(Table.RETENTION, KeyCodec.ofNamespace(timeline, namespace));
        return row == null ? Retained.ALL : RetentionCodec.decode(row);
    }

    /**
     * Checks that a timeline can be read as of a commit.
     *
     * <p>Call it after reading: a floor rises in the same write that erases rows, so a reader that still finds the floor at or below
     * its commit has missed nothing.
     *
     * @throws CompactedException if the commit is below the floor
     * @throws NoTimelineException if the timeline was deleted
     */
    public static void require(Rows rows, TimelineId timeline, String namespace, CommitTs at) {
        CommitTs floor = oldest(rows, timeline, namespace);
        if (floor.isAfter(at)) {
            throw new CompactedException(namespace, floor);
        }
    }

    /** Returns the oldest commit as of which a timeline can be read; 0 = all of them. */
    public static CommitTs oldest(Rows rows, TimelineId timeline, String namespace) {
        List<Lineage.Span> spans = Timelines.lineage(rows, timeline, namespace).spans();
        Lineage.Span main = spans.getLast();
        CommitTs floor = find(rows, main.timeline(), namespace).floor();
        if (!floor.isAfter(main.upTo())) {
            return floor;
        }
        // Main's floor has passed the fork point, so the fork now has its own floor.
        TimelineId child = spans.get(spans.size() - 2).timeline();
        byte[] fork = rows.get(Table.META, TimelineCodec.forkKey(main, namespace, child));
        if (fork == null) {
            throw new NoTimelineException(timeline, namespace);
        }
        return TimelineCodec.floorOfFork(fork);
    }
}
