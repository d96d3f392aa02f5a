package io.statehouse.node.timeline;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.service.PastViews;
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
import io.statehouse.statemachine.state.LiveTimeline;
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
 * Compares a timeline with its parent and merges the timeline's changes into the parent.
 *
 * <p>A merge is one transaction, conditional on the parent being unchanged since the comparison. It leaves a mark with
 * the commit up to which the timeline, or one of its agents, was merged; the next merge starts there.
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
        /** Returns the labels that identify the merge in the log. */
        List<CommitOrigin.Label> labels() {
            return List.of(
                    new CommitOrigin.Label(LABEL, "timeline " + timeline.id()),
                    new CommitOrigin.Label(LABEL + ".choices", choices.digest()));
        }
    }

    /**
     * A key that differs.
     *
     * @param version the version on the timeline
     * @param parentVersion the version on the parent; 0 if never written
     * @param baseVersion the version on the timeline at its creation or last merge; 0 if there was none
     * @param isDeleted whether the key has no value on the timeline
     * @param appended the numbers of the items appended on the timeline; empty if the key is not a list or was
     *     overwritten
     * @param isConflict whether the parent also changed the key, or the change cannot be applied there
     * @param isTakeable whether the change can be applied to the parent despite a conflict
     * @param group the key whose decision applies unless this one has its own: the list, for an item of an overwritten
     *     list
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

        /** Rejects a decision that cannot be applied to a list or an agent-layer key. */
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
     * The result of a comparison.
     *
     * @param base the commit after which the timeline's changes were considered
     * @param at the commit at which both sides were read
     */
    public record Differences(List<Difference> keys, CommitTs base, CommitTs at) {
        public Differences {
            keys = List.copyOf(keys);
        }
    }

    /** Returns the timeline's changes, except those that the parent has made identically. */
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
     * A completed comparison of a timeline with its parent.
     *
     * @param mark the mark of the last merge, or null if there was none
     */
    record Compared(
            TimelineComparison.Sides sides, @Nullable StoredEntry mark, List<Difference> changes) {}

    private CompletableFuture<Compared> compared(
            CallContext caller, String namespace, TimelineId timeline, @Nullable String agent) {
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> begin(past, namespace, timeline, agent))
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

    /**
     * Starts a comparison.
     *
     * @param agent the only agent to compare, or null for all
     */
    static TimelineComparison begin(PastViews past, String namespace, TimelineId timeline, @Nullable String agent) {
        LiveTimeline found = past.machine().timeline(timeline, namespace);
        StoredEntry mark = past.present().find(markOf(found, null));
        CommitTs base = mergedTo(mark, found);
        CommitTs merged = mark == null || base.equals(found.parent().upTo()) ? base : mark.commitTs();
        return new TimelineComparison(new TimelineComparison.Sides(
                found, agent, base, merged, past.present().at()));
    }

    /** Returns the commit up to which a timeline is merged. A mark inherited from its parent is ignored. */
    static CommitTs mergedTo(@Nullable StoredEntry mark, LiveTimeline timeline) {
        CommitTs fork = timeline.parent().upTo();
        if (mark == null
                || mark.value() == null
                || !mark.commitTs().isAfter(timeline.created().commitTs())) {
            return fork;
        }
        Matcher number = NUMBER.matcher(String.valueOf(mark.value()));
        CommitTs to = number.matches() ? new CommitTs(Long.parseLong(number.group())) : fork;
        // Validate the mark, since a caller with write access to it can store anything.
        return to.isAfter(fork) && mark.commitTs().isAfter(to) ? to : fork;
    }

    /**
     * Returns the key of a merge mark.
     *
     * @param agent the agent that was merged separately, or null for the whole timeline
     */
    static Key markOf(LiveTimeline timeline, @Nullable String agent) {
        Agent marks = new Agent(timeline.timeline(), timeline.namespace(), LayerKeys.MERGE_MARKS);
        if (agent == null) {
            return marks.key(MARK);
        }
        // Hash the id, which may be too long to fit in a key.
        return marks.key(MARK + "/" + HexFormat.of().formatHex(Sha256.of(agent.getBytes(StandardCharsets.UTF_8))));
    }

    static Compared end(PastViews past, TimelineComparison comparison) {
        TimelineComparison.Sides sides = comparison.sides();
        StoredEntry mark = past.at(sides.at()).find(markOf(sides.timeline(), sides.agent()));
        return new Compared(sides, mark, comparison.changes());
    }

    /** A committed merge and the number of keys that it merged. */
    public record Merged(Reply.Committed reply, int keys) {}

    /** Merges, or returns the result of an earlier call with the same id. Any other outcome fails the future. */
    public CompletableFuture<Merged> merge(CallContext caller, Request request) {
        guard.checkNamespace(request.namespace());
        guard.check(request.txnId());
        String agent = request.choices().agent();
        if (agent != null) {
            requireOwnKeys(new Agent(request.timeline(), request.namespace(), agent));
        }
        // Run on the leader: the transaction may be too large to forward.
        return state.leading()
                .thenCompose(leading -> state.queryHistory(
                        caller, request.namespace(), ReadPoint.NOW, past -> Optional.ofNullable(known(past, request))))
                .thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(known.get())
                        : compared(caller, request.namespace(), request.timeline(), agent)
                                .thenCompose(found -> commit(caller, request, found))
                                .exceptionallyCompose(failure -> settle(caller, request, failure)));
    }

    /** Rejects merging one agent of the agent layer, whose records span several agents that must stay consistent. */
    private void requireOwnKeys(Agent agent) {
        guard.check(agent);
        if (LayerKeys.isOfLayer(agent)) {
            throw Refusals.invalid(
                    "decisions",
                    "agent " + agent.id() + " belongs to the agent layer and cannot be merged alone; merge all agents");
        }
    }

    /** Recovers the result if an earlier attempt with this id committed during the comparison. */
    private CompletableFuture<Merged> settle(CallContext caller, Request request, Throwable failure) {
        if (Failures.of(failure).kind() != ErrorKind.TXN_ID_REUSED) {
            return CompletableFuture.failedFuture(failure);
        }
        return state.queryHistory(
                        caller, request.namespace(), ReadPoint.NOW, past -> Optional.ofNullable(known(past, request)))
                .thenCompose(known -> known.<CompletableFuture<Merged>>map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.failedFuture(failure)));
    }

    /** Returns the result of an earlier merge with this id, or null if the id is unused. */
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

    /** Counts the merged keys, excluding those derived from a session's events. */
    private static int keys(List<RecordedRead> taken) {
        return (int) taken.stream()
                .filter(read -> !LayerKeys.followsEvents(read.key()))
                .count();
    }

    private CompletableFuture<Merged> commit(CallContext caller, Request request, Compared found) {
        return state.queryHistory(
                        caller,
                        request.namespace(),
                        atLeast(found.sides()),
                        past -> MergeOperations.transaction(past, request, found, limits))
                .thenCompose(transaction -> state.commitHere(caller, transaction, CommitSource.MERGE)
                        .thenApply(committed -> new Merged(committed, keys(transaction.readSet()))));
    }
}
