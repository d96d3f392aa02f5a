package io.statehouse.node.timeline;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.state.LivingTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a timeline with its parent, and takes over into the parent what only the timeline has changed.
 *
 * <p>A merge is one transaction on the condition that the parent still holds what was compared. It leaves on the timeline up to which commit
 * that was merged, or one agent of it, from where the next one goes on.
 */
public final class MergeService {
    public static final String LABEL = "statehouse.merge";

    private static final String MARK = "merged";
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private final StateService state;
    private final LimitGuard guard;
    private final Limits limits;

    public MergeService(StateService state, StateService.Node node, Limits limits) {
        this.state = state;
        this.guard = node.guard();
        this.limits = limits;
    }

    /** A timeline to be merged into its parent. */
    public record Request(
            String namespace, TimelineId timeline, MergeChoices choices, TxnId txnId, CommitOrigin origin) {
        /** What the log says of the merge. */
        List<CommitOrigin.Label> labels() {
            return List.of(
                    new CommitOrigin.Label(LABEL, "timeline " + timeline.id()),
                    new CommitOrigin.Label(LABEL + ".choices", choices.digest()));
        }
    }

    /**
     * A key that differs.
     *
     * @param version on the timeline
     * @param parentVersion on its parent; 0 = it was never written
     * @param baseVersion on the timeline when it was made, or last merged; 0 = there was none
     * @param isDeleted it holds nothing on the timeline
     * @param appended the numbers of the items that its list got on the timeline; none = it is no list, or was written by other
     *     means
     * @param isConflict the parent has changed it, too, or it cannot be put there
     * @param isTakeable whether the parent may get it although it is a conflict
     * @param group the key whose decision applies unless this one has its own: the list, for an item of an overwritten list
     */
    public record Difference(
            Key key,
            long version,
            long parentVersion,
            long baseVersion,
            boolean isDeleted,
            List<Long> appended,
            boolean isConflict,
            boolean isTakeable,
            Target target,
            Key group) {
        public Difference {
            appended = List.copyOf(appended);
        }

        Difference inGroup(Key group, boolean isConflict) {
            return new Difference(
                    key,
                    version,
                    parentVersion,
                    baseVersion,
                    isDeleted,
                    appended,
                    isConflict,
                    isTakeable,
                    target,
                    group);
        }

        /** Refuses what cannot be done to a list. */
        void requireFit(MergeChoices.Decision decision) {
            if (isConflict && !isTakeable) {
                throw Refusals.changedOnBoth(
                        key, ", and it belongs to a list whose items are numbered differently there");
            }
            boolean isOwnValue = appended.isEmpty() && !LayerKeys.isOfLayer(key.agent());
            if (decision instanceof MergeChoices.Decision.Other && !isOwnValue) {
                throw Refusals.invalid(
                        "decisions",
                        "key " + key.name() + " of " + key.agent().id()
                                + " cannot be given a value: it is a list or belongs to the agent layer");
            }
        }
    }

    /**
     * The parent's key that a change applies to. A list item can have another number there.
     *
     * @param isList whether the change overwrites a list
     * @param staleItems the parent's own items of that list, which are deleted if the change is taken
     */
    public record Target(Key key, boolean isList, List<Key> staleItems) {
        public Target {
            staleItems = List.copyOf(staleItems);
        }
    }

    /**
     * What differs.
     *
     * @param base since which commit the timeline was looked at
     * @param at as of which commit
     */
    public record Differences(List<Difference> keys, CommitTs base, CommitTs at) {
        public Differences {
            keys = List.copyOf(keys);
        }
    }

    /** What a timeline has changed, and its parent has not changed to the same. */
    public CompletableFuture<Differences> compare(CallContext caller, String namespace, TimelineId timeline) {
        guard.checkNamespace(namespace);
        return compared(caller, namespace, timeline, null)
                .thenApply(found -> new Differences(
                        found.changes().stream()
                                .filter(change -> !LayerKeys.followsEvents(change.key()))
                                .toList(),
                        found.sides().base(),
                        found.sides().at()));
    }

    /**
     * A timeline and its parent, looked at to the end.
     *
     * @param mark what the last merge has left on the timeline; null = there was none
     */
    record Compared(
            TimelineComparison.Sides sides, @Nullable StoredEntry mark, List<Difference> changes) {}

    private CompletableFuture<Compared> compared(
            CallContext caller, String namespace, TimelineId timeline, @Nullable String agent) {
        return state.look(caller, namespace, ReadPoint.NOW, past -> begin(past, namespace, timeline, agent))
                .thenCompose(comparison -> state.pollUntilFound(
                        caller,
                        namespace,
                        atLeast(comparison.sides()),
                        past -> comparison.step(past)
                                ? Optional.of(end(past, comparison))
                                : Optional.<Compared>empty()));
    }

    private static ReadPoint atLeast(TimelineComparison.Sides sides) {
        return ReadPoint.present(new ReadPoint.Freshness.AtLeast(sides.at()));
    }

    /** @param agent whose keys are compared; null = those of all */
    static TimelineComparison begin(PastViews past, String namespace, TimelineId timeline, @Nullable String agent) {
        LivingTimeline found = past.machine().timeline(timeline, namespace);
        StoredEntry mark = past.present().find(markOf(found, null));
        CommitTs base = mergedTo(mark, found);
        CommitTs merged = mark == null || base.equals(found.parent().upTo()) ? base : mark.commitTs();
        return new TimelineComparison(new TimelineComparison.Sides(
                found, agent, base, merged, past.present().at()));
    }

    /** Up to which commit a timeline is merged; what its parent was merged to says nothing of it. */
    static CommitTs mergedTo(@Nullable StoredEntry mark, LivingTimeline timeline) {
        CommitTs fork = timeline.parent().upTo();
        if (mark == null
                || mark.value() == null
                || !mark.commitTs().isAfter(timeline.created().commitTs())) {
            return fork;
        }
        Matcher number = NUMBER.matcher(String.valueOf(mark.value()));
        CommitTs to = number.matches() ? new CommitTs(Long.parseLong(number.group())) : fork;
        // A caller that may write there may write anything.
        return to.isAfter(fork) && mark.commitTs().isAfter(to) ? to : fork;
    }

    /** @param agent the one that was merged by itself; null = all were */
    static Key markOf(LivingTimeline timeline, @Nullable String agent) {
        Agent marks = new Agent(timeline.timeline(), timeline.namespace(), LayerKeys.MERGE_MARKS);
        if (agent == null) {
            return marks.key(MARK);
        }
        // An id may be as long as a key, and has no room in one.
        return marks.key(MARK + "/" + HexFormat.of().formatHex(Sha256.of(agent.getBytes(StandardCharsets.UTF_8))));
    }

    static Compared end(PastViews past, TimelineComparison comparison) {
        TimelineComparison.Sides sides = comparison.sides();
        StoredEntry mark = past.at(sides.at()).find(markOf(sides.timeline(), sides.agent()));
        return new Compared(sides, mark, comparison.changes());
    }

    /** A committed merge, and how many keys it has taken over. */
    public record Merged(Reply.Committed reply, int keys) {}

    /** Merges, or answers what an earlier call under the same id did. Every outcome but a commit fails the future. */
    public CompletableFuture<Merged> merge(CallContext caller, Request request) {
        guard.checkNamespace(request.namespace());
        guard.check(request.txnId());
        String agent = request.choices().agent();
        if (agent != null) {
            requireOwnKeys(new Agent(request.timeline(), request.namespace(), agent));
        }
        // It may be larger than what one node sends to another.
        return state.leading()
                .thenCompose(leading -> state.look(
                        caller, request.namespace(), ReadPoint.NOW, past -> Optional.ofNullable(known(past, request))))
                .thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(known.get())
                        : compared(caller, request.namespace(), request.timeline(), agent)
                                .thenCompose(found -> commit(caller, request, found))
                                .exceptionallyCompose(failure -> settle(caller, request, failure)));
    }

    /** What the agent layer keeps of one thing belongs to several of its agents, and only together makes sense. */
    private void requireOwnKeys(Agent agent) {
        guard.check(agent);
        if (LayerKeys.isOfLayer(agent)) {
            throw Refusals.invalid(
                    "decisions",
                    "agent " + agent.id() + " belongs to the agent layer and cannot be merged alone; merge all agents");
        }
    }

    /** An earlier try under this id may have been committed while this one compared. */
    private CompletableFuture<Merged> settle(CallContext caller, Request request, Throwable failure) {
        if (Refusals.of(failure).kind() != ErrorKind.TXN_ID_REUSED) {
            return CompletableFuture.failedFuture(failure);
        }
        return state.look(caller, request.namespace(), ReadPoint.NOW, past -> Optional.ofNullable(known(past, request)))
                .thenCompose(known -> known.<CompletableFuture<Merged>>map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.failedFuture(failure)));
    }

    /** What the id stands for already; null = nothing yet. */
    private @Nullable Merged known(PastViews past, Request request) {
        Reply fate = past.fate(state.owners().owned(request.txnId(), request.namespace()));
        if (fate == null) {
            return null;
        }
        if (!(fate instanceof Reply.Committed committed)) {
            throw Refusals.of(request.txnId(), fate);
        }
        CommittedTransaction commit = past.machine().journal().find(committed.commitTs());
        if (commit == null || !commit.origin().labels().containsAll(request.labels())) {
            throw TransactionRefusals.reused(request.txnId());
        }
        return new Merged(committed.again(), keys(commit.readSet()));
    }

    /** Those that were decided by themselves. */
    private static int keys(List<RecordedRead> taken) {
        return (int) taken.stream()
                .filter(read -> !LayerKeys.followsEvents(read.key()))
                .count();
    }

    private CompletableFuture<Merged> commit(CallContext caller, Request request, Compared found) {
        return state.look(
                        caller,
                        request.namespace(),
                        atLeast(found.sides()),
                        past -> MergeOperations.transaction(past, request, found, limits))
                .thenCompose(transaction -> state.commitHere(caller, transaction, CommitSource.MERGE)
                        .thenApply(committed -> new Merged(committed, keys(transaction.readSet()))));
    }
}
