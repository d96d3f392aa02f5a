package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Timelines that are copied when they are made: what the product must not do, and the simplest thing that is right. */
final class NaiveTimelines {
    private final Map<Key, List<StoredEntry>> histories;
    private final NaiveQuotas quotas;
    private final BiFunction<TimelineId, String, CommitTs> floors;
    private final Map<TimelineId, Made> all = new HashMap<>();
    private final TreeMap<TimelineId, Made> living = new TreeMap<>();

    private record Made(
            TimelineId timeline,
            String namespace,
            String name,
            TimelineId parent,
            CommitTs fork,
            CommitTs created,
            long ends,
            boolean isWithoutEffects) {}

    /**
     * What a change came to.
     *
     * @param label of its commit; null = there is none
     */
    record Change(Reply reply, CommitOrigin.@Nullable Label label) {}

    /** @param floors the oldest commit as of which a timeline can be read: that is asked of the store */
    NaiveTimelines(
            Map<Key, List<StoredEntry>> histories,
            NaiveQuotas quotas,
            BiFunction<TimelineId, String, CommitTs> floors) {
        this.histories = histories;
        this.quotas = quotas;
        this.floors = floors;
    }

    boolean exists(TimelineId timeline, String namespace) {
        Made made = living.get(timeline);
        return timeline.equals(TimelineId.MAIN) || (made != null && made.namespace.equals(namespace));
    }

    /** Those that are living, with their namespaces. */
    Map<TimelineId, String> living() {
        Map<TimelineId, String> namespaces = new TreeMap<>();
        living.forEach((timeline, made) -> namespaces.put(timeline, made.namespace));
        return namespaces;
    }

    /** Where a commit was written that a timeline has. */
    TimelineId madeOn(TimelineId timeline, CommitTs commit) {
        Made made = all.get(timeline);
        return made == null || commit.isAfter(made.fork) ? timeline : madeOn(made.parent, commit);
    }

    /** Returns the parent of a timeline and its last inherited commit. */
    Lineage.Span parent(TimelineId timeline) {
        Made made = Objects.requireNonNull(all.get(timeline));
        return new Lineage.Span(made.parent, made.fork);
    }

    boolean isDescendant(TimelineId timeline, TimelineId ancestor) {
        Made made = all.get(timeline);
        return made != null && (made.parent.equals(ancestor) || isDescendant(made.parent, ancestor));
    }

    /** The commit that made a timeline. */
    CommitTs created(TimelineId timeline) {
        Made made = all.get(timeline);
        return made == null ? CommitTs.ZERO : made.created;
    }

    Change create(CreateTimeline create, CommitPoint point) {
        TimelineId parent = create.from().parent();
        String namespace = create.namespace();
        CommitTs last = new CommitTs(point.commitTs().value() - 1);
        CommitTs at = create.from().at();
        CommitTs fork = at == null ? last : at;
        if (!exists(parent, namespace)) {
            return invalid("timeline", "there is no timeline " + parent.id());
        }
        if (fork.isAfter(last)) {
            return invalid("commit_ts", "commit " + fork + " has not happened; the last one is " + last);
        }
        CommitTs floor = at == null ? CommitTs.ZERO : floors.apply(parent, namespace);
        if (floor.isAfter(fork)) {
            return invalid("commit_ts", "the past of the namespace is kept since commit " + floor);
        }
        if (living.values().stream()
                .anyMatch(made -> made.namespace.equals(namespace) && made.name.equals(create.name()))) {
            return invalid("name", "a timeline of this name exists");
        }
        while (all.containsKey(parent) && created(parent).isAfter(fork)) {
            Made later = Objects.requireNonNull(all.get(parent));
            fork = fork.isAfter(later.fork) ? later.fork : fork;
            parent = later.parent;
        }
        if (depth(parent) >= 8) {
            return new Change(new Reply.LimitExceeded("timelineDepthMax", 8, depth(parent) + 1L), null);
        }
        return copied(create, new Lineage.Span(parent, fork), point);
    }

    private int depth(TimelineId timeline) {
        Made made = all.get(timeline);
        return made == null ? 0 : 1 + depth(made.parent);
    }

    private Change copied(CreateTimeline create, Lineage.Span from, CommitPoint point) {
        TimelineId timeline = new TimelineId(all.size() + 1);
        Made parent = all.get(from.timeline());
        Made asked = all.get(create.from().parent());
        long end = create.ttlMillis() == 0 ? Long.MAX_VALUE : point.wallMillis() + create.ttlMillis();
        long bounded = parent == null || parent.ends == 0 ? end : Math.min(end, parent.ends);
        Made made = new Made(
                timeline,
                create.namespace(),
                create.name(),
                from.timeline(),
                from.upTo(),
                point.commitTs(),
                bounded == Long.MAX_VALUE ? 0 : bounded,
                create.isWithoutEffects() || (asked != null && asked.isWithoutEffects));
        all.put(timeline, made);
        living.put(timeline, made);
        for (Map.Entry<Key, List<StoredEntry>> one : List.copyOf(histories.entrySet())) {
            Agent agent = one.getKey().agent();
            List<StoredEntry> inherited = one.getValue().stream()
                    .filter(entry -> !entry.commitTs().isAfter(from.upTo()))
                    .toList();
            if (agent.timeline().equals(from.timeline())
                    && agent.namespace().equals(create.namespace())
                    && !inherited.isEmpty()) {
                Key key = new Agent(timeline, agent.namespace(), agent.id())
                        .key(one.getKey().name());
                histories.put(key, new ArrayList<>(inherited));
            }
        }
        quotas.fork(from.timeline(), timeline, create.namespace());
        return new Change(
                new Reply.Committed(point.commitTs(), point.wallMillis(), List.of((long) timeline.id()), false),
                label("create", made));
    }

    Change delete(DeleteTimeline delete, CommitPoint point) {
        TimelineId timeline = delete.timeline();
        if (!exists(timeline, delete.namespace())) {
            return invalid("timeline", "there is no timeline " + timeline.id());
        }
        if (living.values().stream().anyMatch(made -> made.parent.equals(timeline))) {
            return invalid("timeline", "other timelines were made from it; delete them first");
        }
        return new Change(
                new Reply.Committed(point.commitTs(), point.wallMillis(), List.of(), false),
                label("delete", remove(timeline)));
    }

    /** Deletes the next timeline whose time is over, and returns what its commit says; null when there is none. */
    CommitOrigin.@Nullable Label deleteEnded(long logMillis) {
        return living.values().stream()
                .filter(made -> made.ends != 0 && made.ends <= logMillis)
                .min(Comparator.comparingLong(Made::ends).thenComparing(Made::timeline, Comparator.reverseOrder()))
                .map(made -> label("end", remove(made.timeline)))
                .orElse(null);
    }

    /** To which namespace a timeline belongs or has belonged. */
    String namespaceOf(CommitOrigin.Label label) {
        int number = Integer.parseInt(label.value().substring(0, label.value().indexOf(' ')));
        return Objects.requireNonNull(all.get(new TimelineId(number))).namespace;
    }

    private Made remove(TimelineId timeline) {
        histories.keySet().removeIf(key -> key.agent().timeline().equals(timeline));
        return Objects.requireNonNull(living.remove(timeline));
    }

    private static CommitOrigin.Label label(String what, Made made) {
        return new CommitOrigin.Label(
                "statehouse.timeline." + what,
                made.timeline.id() + " " + made.name + " from " + made.parent.id() + " at " + made.fork
                        + (made.isWithoutEffects ? " without effects" : ""));
    }

    private static Change invalid(String field, String reason) {
        return new Change(new Reply.Invalid(field, reason), null);
    }
}
