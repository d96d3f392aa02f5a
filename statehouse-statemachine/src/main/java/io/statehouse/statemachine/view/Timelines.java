package io.statehouse.statemachine.view;

import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.LivingTimeline;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The timelines that there are beside main. */
public final class Timelines {
    private Timelines() {}

    /** The timeline of a number; null when there is none, or it was deleted. */
    public static @Nullable LivingTimeline find(Rows rows, TimelineId timeline) {
        byte[] row = rows.get(Table.META, TimelineCodec.key(timeline));
        return row == null ? null : TimelineCodec.decode(timeline, row);
    }

    /** The timeline of a name; null when the namespace has none. */
    public static @Nullable LivingTimeline find(Rows rows, String namespace, String name) {
        byte[] number = rows.get(Table.META, TimelineCodec.nameKey(namespace, name));
        return number == null ? null : find(rows, KeyCodec.timelineOf(number));
    }

    /** Returns the last timeline number that was assigned; 0 = none. */
    public static int lastNumber(Rows rows) {
        byte[] row = rows.get(Table.META, TimelineCodec.countKey());
        return row == null ? 0 : TimelineCodec.decodeCount(row).last();
    }

    /** Whether a namespace has a timeline. */
    public static boolean isThere(Rows rows, TimelineId timeline, String namespace) {
        if (timeline.equals(TimelineId.MAIN)) {
            return true;
        }
        LivingTimeline found = find(rows, timeline);
        return found != null && found.namespace().equals(namespace);
    }

    /** Where a namespace has the keys of a timeline; a {@link NoTimelineException} when it does not have the timeline. */
    public static Lineage lineage(Rows rows, TimelineId timeline, String namespace) {
        if (timeline.equals(TimelineId.MAIN)) {
            return Lineage.MAIN;
        }
        LivingTimeline found = find(rows, timeline);
        if (found == null || !found.namespace().equals(namespace)) {
            throw new NoTimelineException(timeline, namespace);
        }
        return found.lineage();
    }

    /** Throws a {@link NoTimelineException} when a namespace does not have a timeline. To be asked after reading: it may go meanwhile. */
    static void require(Rows rows, TimelineId timeline, String namespace) {
        if (!isThere(rows, timeline, namespace)) {
            throw new NoTimelineException(timeline, namespace);
        }
    }

    /** Those of all namespaces, in the order in which they were made. */
    public static List<LivingTimeline> all(Rows rows) {
        return rows.all(Table.META, TimelineCodec.living()).stream()
                .map(row -> TimelineCodec.decode(TimelineCodec.timelineOf(row.key()), row.value()))
                .toList();
    }

    /** The timelines of a namespace by name. */
    public static List<LivingTimeline> all(Rows rows, String namespace) {
        List<LivingTimeline> all = new ArrayList<>();
        for (Row name : rows.all(Table.META, TimelineCodec.names(namespace))) {
            LivingTimeline found = find(rows, KeyCodec.timelineOf(name.value()));
            // A reader may come while it is deleted.
            if (found != null) {
                all.add(found);
            }
        }
        return all;
    }
}
