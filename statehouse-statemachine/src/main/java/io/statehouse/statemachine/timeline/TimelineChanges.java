package io.statehouse.statemachine.timeline;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.HoldCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Floors;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates and deletes timelines. Each change writes a few rows and a commit without operations, regardless of the size
 * of the namespace.
 *
 * <p>The commit's label describes the change, so the hash chain covers it.
 */
public final class TimelineChanges {
    /** The prefix of the label name. */
    private static final String LABEL = "statehouse.timeline.";

    private final CommitPoint point;
    private final WriteUnit unit;

    /**
     * Creates a writer for one change.
     *
     * @param point the sequence number and time of the commit, if the change makes one
     */
    public TimelineChanges(CommitPoint point, WriteUnit unit) {
        this.point = point;
        this.unit = unit;
    }

    /**
     * The result of a change.
     *
     * @param commit null if nothing changed
     */
    public record Outcome(Reply reply, @Nullable CommittedTransaction commit) {
        private static Outcome refused(Reply reply) {
            return new Outcome(reply, null);
        }

        private static Outcome invalid(String field, String reason) {
            return refused(new Reply.Invalid(field, reason));
        }
    }

    /** Creates a timeline. The reply carries the timeline's number in place of a version. */
    public Outcome create(CreateTimeline create) {
        CommitTs last = new CommitTs(point.commitTs().value() - 1);
        CommitTs given = create.from().at();
        CommitTs at = given == null ? last : given;
        Outcome refused = refusalOf(create, at, last);
        if (refused != null) {
            return refused;
        }
        List<Lineage.Span> ancestors = new ArrayList<>();
        ancestors.add(origin(create.from().parent(), at));
        LiveTimeline origin = Timelines.find(unit, ancestors.getFirst().timeline());
        if (origin != null) {
            ancestors.addAll(origin.ancestors());
        }
        TimelineCodec.Count count = count(unit);
        Reply passed = firstExceeded(create.namespace(), ancestors.size(), count);
        if (passed != null) {
            return Outcome.refused(passed);
        }
        TimelineId number = new TimelineId(count.last() + 1);
        long end = create.ttlMillis() == 0 ? 0 : point.wallMillis() + create.ttlMillis();
        LiveTimeline made = new LiveTimeline(
                number,
                create.namespace(),
                create.name(),
                ancestors,
                point,
                earlierEnd(end, origin),
                isWithoutEffects(create));
        put(made, inheritedFloor(create, made));
        put(new TimelineCodec.Count(number.id(), count.living() + 1), unit);
        Quotas.fork(made.parent().timeline(), number, create.namespace(), unit);
        return new Outcome(
                new Reply.Committed(point.commitTs(), point.wallMillis(), List.of((long) number.id()), false),
                commit(create.txnId(), made, "create", create.origin()));
    }

    private @Nullable Outcome refusalOf(CreateTimeline create, CommitTs at, CommitTs last) {
        String namespace = create.namespace();
        TimelineId requested = create.from().parent();
        if (!Timelines.exists(unit, requested, namespace)) {
            return Outcome.invalid("timeline", "there is no timeline " + requested.id());
        }
        if (at.isAfter(last)) {
            return Outcome.invalid("commit_ts", "commit " + at + " has not happened; the last one is " + last);
        }
        CommitTs oldest = Floors.oldest(unit, requested, namespace);
        if (oldest.isAfter(at)) {
            return Outcome.invalid("commit_ts", "the past of the namespace is kept since commit " + oldest);
        }
        return Timelines.find(unit, namespace, create.name()) == null
                ? null
                : Outcome.invalid("name", "a timeline of this name exists");
    }

    /**
     * Resolves the fork point. A commit that predates the requested timeline is forked from the ancestor that has it.
     */
    private Lineage.Span origin(TimelineId requested, CommitTs at) {
        Lineage.Span origin = new Lineage.Span(requested, at);
        LiveTimeline there = Timelines.find(unit, requested);
        while (there != null && there.created().commitTs().isAfter(origin.upTo())) {
            origin = there.parent().asOf(at);
            there = Timelines.find(unit, origin.timeline());
        }
        return origin;
    }

    private @Nullable Reply firstExceeded(String namespace, int depth, TimelineCodec.Count count) {
        if (depth > Limits.TIMELINE_DEPTH_MAX) {
            return new Reply.LimitExceeded("timelineDepthMax", Limits.TIMELINE_DEPTH_MAX, depth);
        }
        if (count.living() >= Limits.TIMELINES_MAX) {
            return new Reply.LimitExceeded("timelinesMax", Limits.TIMELINES_MAX, count.living() + 1L);
        }
        int here = unit.all(Table.META, TimelineCodec.names(namespace)).size() + 1;
        return here <= Limits.NAMESPACE_TIMELINES_MAX
                ? null
                : new Reply.LimitExceeded("namespaceTimelinesMax", Limits.NAMESPACE_TIMELINES_MAX, here);
    }

    /** Caps a timeline's expiry at its parent's, because a timeline with children cannot be deleted. */
    private static long earlierEnd(long own, @Nullable LiveTimeline parent) {
        long parents = parent == null ? 0 : parent.endsMillis();
        return own == 0 || parents == 0 ? Math.max(own, parents) : Math.min(own, parents);
    }

    /**
     * Inherits the flag from the requested parent, even if that is newer than the fork point and so not an ancestor.
     */
    private boolean isWithoutEffects(CreateTimeline create) {
        LiveTimeline requested = Timelines.find(unit, create.from().parent());
        return create.isWithoutEffects() || (requested != null && requested.isWithoutEffects());
    }

    private static TimelineCodec.Count count(Rows rows) {
        byte[] row = rows.get(Table.META, TimelineCodec.countKey());
        return row == null ? new TimelineCodec.Count(0, 0) : TimelineCodec.decodeCount(row);
    }

    /** A fork below its parent's floor is made through a timeline that still reads that past, and inherits its floor. */
    private CommitTs inheritedFloor(CreateTimeline create, LiveTimeline made) {
        CommitTs floor =
                Floors.find(unit, made.parent().timeline(), made.namespace()).floor();
        return floor.isAfter(made.parent().upTo())
                ? Floors.oldest(unit, create.from().parent(), made.namespace())
                : CommitTs.ZERO;
    }

    private void put(LiveTimeline made, CommitTs floor) {
        byte[] number = KeyCodec.ofTimeline(made.timeline());
        unit.put(Table.META, TimelineCodec.key(made.timeline()), TimelineCodec.encode(made));
        unit.put(Table.META, TimelineCodec.nameKey(made.namespace(), made.name()), number);
        unit.put(Table.META, TimelineCodec.forkKey(made), TimelineCodec.encodeFork(made.timeline(), floor));
        if (made.endsMillis() != 0) {
            unit.put(Table.META, TimelineCodec.endKey(made), number);
        }
    }

    /** Deletes a timeline unless it has children. */
    public Outcome delete(DeleteTimeline delete) {
        LiveTimeline found = Timelines.find(unit, delete.timeline());
        if (found == null || !found.namespace().equals(delete.namespace())) {
            return Outcome.invalid(
                    "timeline", "there is no timeline " + delete.timeline().id());
        }
        if (hasChildren(found)) {
            return Outcome.invalid("timeline", "other timelines were made from it; delete them first");
        }
        remove(found, unit);
        return new Outcome(
                new Reply.Committed(point.commitTs(), point.wallMillis(), List.of(), false),
                commit(delete.txnId(), found, "delete", delete.origin()));
    }

    private boolean hasChildren(LiveTimeline parent) {
        byte[] namespace = KeyCodec.ofNamespace(parent.timeline(), parent.namespace());
        return unit.first(Table.META, TimelineCodec.forks(namespace)) != null;
    }

    /** Deletes the next expired timeline and returns the commit; null if there is none. */
    public @Nullable CommittedTransaction deleteEnded() {
        Row next = unit.first(Table.META, TimelineCodec.ends());
        if (next == null || TimelineCodec.endOf(next.key()) > point.wallMillis()) {
            return null;
        }
        LiveTimeline ended = Objects.requireNonNull(Timelines.find(unit, TimelineCodec.timelineOfEnd(next.key())));
        remove(ended, unit);
        TxnId id = new TxnId("timeline-end-" + point.commitTs());
        return commit(id, ended, "end", CommitOrigin.NONE);
    }

    /** Returns whether any timeline has expired at a log time. */
    public static boolean isEndDue(Rows rows, long logWallMillis) {
        Row next = rows.first(Table.META, TimelineCodec.ends());
        return next != null && TimelineCodec.endOf(next.key()) <= logWallMillis;
    }

    /**
     * Adjusts expiry times after log time is set back. A timeline created after the new time counts as created now and
     * keeps its TTL. A timeline that expires with its parent still does.
     */
    public static void bringEndsForward(long toMillis, WriteUnit unit) {
        Map<TimelineId, Long> before = new HashMap<>();
        // Parents come before their children.
        for (LiveTimeline living : Timelines.all(unit)) {
            if (living.endsMillis() != 0) {
                before.put(living.timeline(), living.endsMillis());
                TimelineId parent = living.parent().timeline();
                boolean isWithParent = Objects.equals(before.get(parent), living.endsMillis());
                CommitPoint created = living.created();
                long createdMillis = Math.min(created.wallMillis(), toMillis);
                long own = isWithParent ? 0 : living.endsMillis() - created.wallMillis() + createdMillis;
                unit.delete(Table.META, TimelineCodec.endKey(living));
                LiveTimeline earlier = new LiveTimeline(
                        living.timeline(),
                        living.namespace(),
                        living.name(),
                        living.ancestors(),
                        new CommitPoint(created.commitTs(), createdMillis),
                        earlierEnd(own, Timelines.find(unit, parent)),
                        living.isWithoutEffects());
                unit.put(Table.META, TimelineCodec.key(earlier.timeline()), TimelineCodec.encode(earlier));
                unit.put(Table.META, TimelineCodec.endKey(earlier), KeyCodec.ofTimeline(earlier.timeline()));
            }
        }
    }

    /** Deletes the rows of a timeline, so that lookups no longer find it. Its data is deleted later. */
    private static void remove(LiveTimeline gone, WriteUnit unit) {
        forget(gone, unit);
        var deleted = new TimelineCodec.Deleted(gone.timeline(), gone.namespace(), CommitTs.ZERO);
        unit.put(Table.META, TimelineCodec.deletedKey(gone.timeline()), TimelineCodec.encode(deleted));
    }

    private static void forget(LiveTimeline gone, WriteUnit unit) {
        unit.delete(Table.META, TimelineCodec.key(gone.timeline()));
        unit.delete(Table.META, TimelineCodec.nameKey(gone.namespace(), gone.name()));
        unit.delete(Table.META, TimelineCodec.forkKey(gone));
        releaseHolds(gone, unit);
        if (gone.endsMillis() != 0) {
            unit.delete(Table.META, TimelineCodec.endKey(gone));
        }
        Quotas.delete(gone.timeline(), gone.namespace(), unit);
        TimelineCodec.Count count = count(unit);
        put(new TimelineCodec.Count(count.last(), count.living() - 1), unit);
    }

    /** Schedules the erasure of the versions that retention held for the timeline. */
    private static void releaseHolds(LiveTimeline gone, WriteUnit unit) {
        byte[] parent = KeyCodec.ofNamespace(gone.parent().timeline(), gone.namespace());
        CommitTs fork = gone.parent().upTo();
        if (unit.first(Table.META, HoldCodec.of(parent, fork)) != null) {
            unit.put(Table.META, HoldCodec.releaseKey(parent, fork), new byte[0]);
        }
    }

    private static void put(TimelineCodec.Count count, WriteUnit unit) {
        unit.put(Table.META, TimelineCodec.countKey(), TimelineCodec.encode(count));
    }

    /** Removes the timelines created after a commit. Their commits must already be rolled back. */
    public static void rollBack(CommitTs to, WriteUnit unit) {
        Timelines.all(unit).stream()
                .filter(timeline -> timeline.created().commitTs().isAfter(to))
                .forEach(timeline -> forget(timeline, unit));
    }

    /**
     * Builds the commit that records a change.
     *
     * @param what the action, used as the suffix of the label name
     */
    private CommittedTransaction commit(TxnId id, LiveTimeline timeline, String what, CommitOrigin origin) {
        List<CommitOrigin.Label> labels = new ArrayList<>(origin.labels());
        labels.add(new CommitOrigin.Label(LABEL + what, words(timeline)));
        return new CommittedTransaction(
                point.commitTs(),
                point.wallMillis(),
                id,
                List.of(),
                List.of(),
                new CommitOrigin(origin.actor(), origin.traceId(), labels),
                timeline.namespace());
    }

    private static String words(LiveTimeline timeline) {
        Lineage.Span parent = timeline.parent();
        return timeline.timeline().id() + " " + timeline.name() + " from "
                + parent.timeline().id() + " at " + parent.upTo()
                + (timeline.isWithoutEffects() ? " without effects" : "");
    }
}
