package io.statehouse.node.timeline;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.state.LiveTimeline;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates, lists and deletes the timelines of a namespace. */
public final class TimelineService {
    private final StateService state;
    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final LimitGuard guard;

    public TimelineService(StateService state, StateService.Node node) {
        this.state = state;
        this.log = node.log();
        this.policy = node.policy();
        this.guard = node.guard();
    }

    /**
     * A timeline and the name of its parent.
     *
     * @param parentName null for main
     */
    public record Named(LiveTimeline timeline, @Nullable String parentName) {}

    /**
     * Creates a timeline, idempotently per transaction id. The version in the reply is the timeline's number.
     *
     * @param at the point in the parent's history at which to fork
     */
    public CompletableFuture<Reply.Committed> create(CallContext caller, CreateTimeline create, ReadPoint.Moment at) {
        check(caller, create.namespace(), create.txnId(), create.origin());
        if (at instanceof ReadPoint.Moment.Present) {
            return propose(owned(create, null));
        }
        return state.queryHistory(caller, create.namespace(), ReadPoint.NOW, past -> begin(past, create, at))
                .thenCompose(begun -> begun.done() != null
                        ? CompletableFuture.completedFuture(begun.done())
                        : propose(owned(create, begun.at())));
    }

    private CreateTimeline owned(CreateTimeline create, @Nullable CommitTs at) {
        return new CreateTimeline(
                state.owners().owned(create.txnId(), create.namespace()),
                create.namespace(),
                create.name(),
                new CreateTimeline.Fork(create.from().parent(), at),
                create.ttlMillis(),
                create.isWithoutEffects(),
                create.origin());
    }

    /**
     * The resolved fork point, or the result of an earlier attempt.
     *
     * @param done set if an earlier attempt created the timeline, since a time may now resolve to another commit
     */
    private record Begun(@Nullable CommitTs at, Reply.@Nullable Committed done) {}

    private Begun begin(PastViews past, CreateTimeline create, ReadPoint.Moment moment) {
        LiveTimeline made = past.machine().timeline(create.namespace(), create.name());
        Reply fate = made == null ? null : past.fate(state.owners().owned(create.txnId(), create.namespace()));
        if (made != null
                && fate instanceof Reply.Committed committed
                && committed.commitTs().equals(made.created().commitTs())) {
            return new Begun(null, committed.again());
        }
        CommitTs at = forkPoint(past, create, past.at(moment).at());
        CommitTs oldest = past.machine()
                .retention(create.from().parent(), create.namespace())
                .floor();
        if (oldest.isAfter(at)) {
            throw new CompactedException(create.namespace(), oldest);
        }
        return new Begun(at, null);
    }

    /**
     * Returns the commit to fork from. Apply would attach a fork from before its parent's creation to an older ancestor, and a
     * merge would then write there.
     */
    private static CommitTs forkPoint(PastViews past, CreateTimeline create, CommitTs at) {
        if (create.from().parent().equals(TimelineId.MAIN)) {
            return at;
        }
        LiveTimeline parent = past.machine().timeline(create.from().parent(), create.namespace());
        CommitTs created = parent.created().commitTs();
        if (parent.parent().upTo().isAfter(at)) {
            String ancestor = names(past.machine().timelines(create.namespace()))
                    .getOrDefault(parent.parent().timeline(), "main");
            throw Refusals.invalid(
                    "commit_ts",
                    "timeline " + parent.name() + " starts at commit "
                            + parent.parent().upTo() + "; to fork at commit " + at + ", create the new timeline from "
                            + ancestor);
        }
        // The parent has the same state from its fork point until its creation.
        return created.isAfter(at) ? created : at;
    }

    /** Deletes a timeline and everything written on it. */
    public CompletableFuture<Reply.Committed> delete(CallContext caller, DeleteTimeline delete) {
        check(caller, delete.namespace(), delete.txnId(), delete.origin());
        TxnId id = state.owners().owned(delete.txnId(), delete.namespace());
        return propose(new DeleteTimeline(id, delete.namespace(), delete.timeline(), delete.origin()));
    }

    private void check(CallContext caller, String namespace, TxnId id, CommitOrigin origin) {
        policy.require(caller, Role.WRITER, namespace);
        guard.check(id);
        guard.checkNamespace(namespace);
        guard.check(origin);
        policy.requireUnreserved(caller, "actor", origin.actor());
    }

    private CompletableFuture<Reply.Committed> propose(SettingCommand command) {
        return log.propose(command).thenApply(reply -> {
            if (reply instanceof Reply.Committed committed) {
                return committed;
            }
            throw Refusals.of(command.txnId(), reply);
        });
    }

    public CompletableFuture<Named> find(CallContext caller, String namespace, String name) {
        guard.checkNamespace(namespace);
        return state.queryHistory(
                caller,
                namespace,
                ReadPoint.NOW,
                past -> named(
                        past.requireTimeline(namespace, name),
                        names(past.machine().timelines(namespace))));
    }

    /** Lists a namespace's timelines other than main, by name; {@code *} lists those of all namespaces. */
    public CompletableFuture<List<Named>> list(CallContext caller, String namespace) {
        guard.checkNamespace(namespace);
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> {
            List<LiveTimeline> all = namespace.equals(Grant.EVERYWHERE)
                    ? past.machine().timelines()
                    : past.machine().timelines(namespace);
            Map<TimelineId, String> names = names(all);
            return all.stream().map(timeline -> named(timeline, names)).toList();
        });
    }

    private static Map<TimelineId, String> names(List<LiveTimeline> all) {
        return all.stream().collect(Collectors.toMap(LiveTimeline::timeline, LiveTimeline::name));
    }

    private static Named named(LiveTimeline timeline, Map<TimelineId, String> names) {
        return new Named(timeline, names.get(timeline.parent().timeline()));
    }
}
