package io.statehouse.statemachine.view;

import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up the timelines other than main. */
public final class Timelines {
    private Timelines() {}

    /** Returns the timeline with a number; null if it never existed or was deleted. */
    public static @Nullable LiveTimeline find(Rows rows, TimelineId timeline) {
        byte[] row = rows.get(Table.META, TimelineCodec.key(timeline));
        return row == null ? null : TimelineCodec.decode(timeline, row);
    }

    /** Returns the namespace's timeline with a name; null if there is none. */
    public static @Nullable LiveTimeline find(Rows rows, String namespace, String name) {
        byte[] number = rows.get(Table.META, TimelineCodec.nameKey(namespace, name));
        return number == null ? null : find(rows, KeyCodec.timelineOf(number));
    }

    /** Returns the last timeline number that was assigned; 0 = none. */
    public static int lastNumber(Rows rows) {
        byte[] row = rows.get(Table.META, TimelineCodec.countKey());
        return row == null ? 0 : TimelineCodec.decodeCount(row).last();
    }

    /** Returns whether the namespace has the timeline. */
    public static boolean exists(Rows rows, TimelineId timeline, String namespace) {
        if (timeline.equals(TimelineId.MAIN)) {
            return true;
        }
        LiveTimeline found = find(rows, timeline);
        return found != null && found.namespace().equals(namespace);
    }

    /** Returns a timeline's lineage. Throws a {@link NoTimelineException} if the namespace has no such timeline. */
    public static Lineage lineage(Rows rows, TimelineId timeline, String namespace) {
        if (timeline.equals(TimelineId.MAIN)) {
            return Lineage.MAIN;
        }
        LiveTimeline found = find(rows, timeline);
        if (found == null || !found.namespace().equals(namespace)) {
            throw new NoTimelineException(timeline, namespace);
        }
        return found.lineage();
    }

    /**
     * Throws a {@link NoTimelineException} if the namespace has no such timeline. Call it after reading, because the
     * timeline may be deleted concurrently.
     */
    static void require(Rows rows, TimelineId timeline, String namespace) {
        if (!exists(rows, timeline, namespace)) {
            throw new NoTimelineException(timeline, namespace);
        }
    }

    /** Returns the timelines of all namespaces in creation order. */
    public static List<LiveTimeline> all(Rows rows) {
        return rows.all(Table.META, TimelineCodec.living()).stream()
                .map(row -> TimelineCodec.decode(TimelineCodec.timelineOf(row.key()), row.value()))
                .toList();
    }

    /** Returns the timelines of a namespace in name order. */
    public static List<LiveTimeline> all(Rows rows, String namespace) {
        List<LiveTimeline> all = new ArrayList<>();
        for (Row name : rows.all(Table.META, TimelineCodec.names(namespace))) {
            LiveTimeline found = find(rows, KeyCodec.timelineOf(name.value()));
            // The timeline may have been deleted concurrently.
            if (found != null) {
                all.add(found);
            }
        }
        return all;
    }
}
