package io.statehouse.node.history;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.EntryPairs;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Restores a key or an agent to an earlier state with an ordinary transaction, so history stays append-only.
 *
 * <p>The transaction puts or deletes the keys that differ, on the condition that the key or the whole agent is
 * unchanged since the comparison. Any concurrent change, including a new key, is a conflict. A restored value keeps its
 * original expiry, and an expired value is not restored. A label on the commit records the request, so that a retry
 * under the same id is recognized.
 */
public final class RevertService {
    public static final String LABEL = "statehouse.revert";

    /** The label that records the namespace of the revert. */
    static final String NAMESPACE_LABEL = LABEL + ".namespace";

    private final StateService state;
    private final LimitGuard guard;
    private final Limits limits;

    public RevertService(StateService state, StateService.Node node, Limits limits) {
        this.state = state;
        this.guard = node.guard();
        this.limits = limits;
    }

    /**
     * A revert request.
     *
     * @param key null for the whole agent
     * @param toVersion the version of the key to restore; 0 to restore the state at the given moment
     */
    public record Request(
            Agent agent, @Nullable String key, ReadPoint.Moment to, long toVersion, TxnId txnId, CommitOrigin origin) {
        /** Describes the request for the commit's label. */
        private String text() {
            String point = toVersion > 0
                    ? "version " + toVersion
                    : switch (to) {
                        case ReadPoint.Moment.Present now -> "now";
                        case ReadPoint.Moment.AtCommit at -> "commit_ts " + at.commitTs();
                        case ReadPoint.Moment.AtWall at -> "wall_time_ms " + at.wallMillis();
                    };
            String where = agent.timeline().equals(TimelineId.MAIN)
                    ? ""
                    : " on timeline " + agent.timeline().id();
            return (key == null ? agent.id() : agent.id() + " " + key) + " to " + point + where;
        }

        private CommitOrigin.Label label() {
            return new CommitOrigin.Label(LABEL, text());
        }

        private CommitOrigin.Label namespaceLabel() {
            return new CommitOrigin.Label(NAMESPACE_LABEL, agent.namespace());
        }

        /**
         * Returns whether this request made the commit. Commits of earlier releases lack the namespace label, so their
         * events are checked instead.
         */
        private boolean isMadeBy(CommittedTransaction commit) {
            List<CommitOrigin.Label> labels = commit.origin().labels();
            boolean includesNamespace =
                    labels.stream().anyMatch(label -> label.name().equals(NAMESPACE_LABEL));
            boolean isHere = includesNamespace
                    ? labels.contains(namespaceLabel())
                    : commit.events().stream()
                            .allMatch(event -> event.key().agent().equals(agent));
            return isHere && labels.contains(label());
        }

        private CommitOrigin labelled() {
            List<CommitOrigin.Label> labels = new ArrayList<>(origin.labels());
            labels.add(label());
            labels.add(namespaceLabel());
            return new CommitOrigin(origin.actor(), origin.traceId(), labels);
        }
    }

    /** A committed revert and the keys it put or deleted. */
    public record Reverted(Reply.Committed reply, List<String> changedKeys) {
        public Reverted {
            changedKeys = List.copyOf(changedKeys);
        }
    }

    /** Reverts, or returns the result of an earlier call with the same id. Any other outcome fails the future. */
    public CompletableFuture<Reverted> revert(CallContext caller, Request request) {
        check(request);
        // Run on the leader: the transaction may be too large to forward.
        CompletableFuture<Void> place = mayBeLarge() ? state.leading() : CompletableFuture.completedFuture(null);
        return place.thenCompose(leading -> readAndBegin(caller, request)
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                                state.redact(caller, request.txnId(), Failures.of(failure)))))
                .thenCompose(begun -> switch (begun) {
                    case Known known -> CompletableFuture.completedFuture(known.reverted());
                    case Compared compared -> commit(caller, request, compared);
                    case Comparison comparison ->
                        state.pollUntilFound(
                                        caller,
                                        request.agent().namespace(),
                                        ReadPoint.present(new ReadPoint.Freshness.AtLeast(comparison.present)),
                                        comparison::step)
                                .thenCompose(compared -> commit(caller, request, compared));
                });
    }

    private void check(Request request) {
        guard.check(request.agent());
        guard.check(request.txnId());
        String key = request.key();
        if (key != null) {
            guard.check(request.agent().key(key));
        }
        if (key == null && request.toVersion() != 0) {
            throw Refusals.invalid("to_version", "requires a key");
        }
        boolean hasPoint = !(request.to() instanceof ReadPoint.Moment.Present);
        if (hasPoint == (request.toVersion() != 0)) {
            throw Refusals.invalid("to", hasPoint ? "cannot be combined with to_version" : "empty");
        }
        if (request.origin().labels().stream().anyMatch(label -> label.name().startsWith(LABEL))) {
            throw Refusals.invalid("origin.labels", LABEL + " and " + NAMESPACE_LABEL + " are set by the server");
        }
    }

    private CompletableFuture<Begun> readAndBegin(CallContext caller, Request request) {
        return state.queryHistory(caller, request.agent().namespace(), ReadPoint.NOW, past -> begin(past, request));
    }

    /** The state of a revert before it is committed. */
    private sealed interface Begun {}

    /** This id was committed before. */
    private record Known(Reverted reverted) implements Begun {}

    /**
     * The complete list of changes.
     *
     * @param guard the condition that must hold at commit time
     */
    private record Compared(CommitCondition guard, List<Change> changes) implements Begun {}

    /** Compares an agent with its earlier state, a few keys per step to keep each query short. */
    private final class Comparison implements Begun {
        private final Agent agent;
        private final CommitTs present;
        private final CommitTs target;
        private final List<Change> changes = new ArrayList<>();
        private long bytes;
        private @Nullable String from;

        private Comparison(Agent agent, CommitTs present, CommitTs target) {
            this.agent = agent;
            this.present = present;
            this.target = target;
        }

        /** Compares the next keys; returns empty if more remain. */
        private Optional<Compared> step(PastViews past) {
            var now = new EntryPairs.Side(past.at(present), agent);
            var old = new EntryPairs.Side(past.at(target), agent);
            long nowMillis = now.view().wallMillis();
            ListPage<EntryPairs.Pair> pairs =
                    EntryPairs.step(now, old, from, pair -> !isRestored(pair.before(), pair.after(), nowMillis));
            for (EntryPairs.Pair pair : pairs.items()) {
                Key key = agent.key(pair.name());
                // Tombstones have versions too, and the read set must name them.
                Change change = new Change(key, old.view().find(key));
                changes.add(change);
                bytes += LimitGuard.sizeOf(change.operation());
            }
            if (mayBeLarge()) {
                requireFit("mergeOperationsMax", limits.mergeOperationsMax(), changes.size());
            } else {
                requireFit("transactionOperationsMax", limits.transactionOperationsMax(), changes.size());
            }
            requireFit("transactionBytesMax", limits.transactionBytesMax(), bytes);
            from = pairs.next();
            return from == null
                    ? Optional.of(new Compared(new CommitCondition.AgentUnchangedSince(agent, present), changes))
                    : Optional.empty();
        }
    }

    /** A key and the entry to restore, which is null if the key did not exist. */
    private record Change(Key key, @Nullable StoredEntry old) {
        private KeyOperation operation() {
            JsonBytes value = old == null ? null : old.value();
            return old == null || value == null
                    ? new KeyOperation.Delete(key)
                    : new KeyOperation.Put(key, value, PastViews.lifetime(old));
        }

        /** Returns the restored version, which the read set records instead of the overwritten one. */
        private RecordedRead read() {
            return new RecordedRead(key, old == null ? 0 : old.version());
        }
    }

    private Begun begin(PastViews past, Request request) {
        Reverted known = known(past, request);
        if (known != null) {
            return new Known(known);
        }
        CommitTs now = past.present().at();
        String name = request.key();
        if (name == null) {
            return new Comparison(request.agent(), now, past.at(request.to()).at());
        }
        Key key = request.agent().key(name);
        StoredEntry old = request.toVersion() == 0
                ? past.at(request.to()).find(key)
                : past.present().findVersion(key, request.toVersion());
        if (old == null && request.toVersion() != 0) {
            throw Refusals.noVersion(key, request.toVersion(), now);
        }
        StoredEntry current = past.present().find(key);
        var guard = new CommitCondition.VersionEquals(key, current == null ? 0 : current.version());
        boolean isRestored = isRestored(current, old, past.present().wallMillis());
        return new Compared(guard, isRestored ? List.of() : List.of(new Change(key, old)));
    }

    /**
     * Returns whether the key already matches the old entry, including its expiry. An expired entry counts as absent.
     */
    private static boolean isRestored(@Nullable StoredEntry current, @Nullable StoredEntry old, long nowMillis) {
        return EntryPairs.isSame(current, old == null ? null : old.at(nowMillis));
    }

    /** Returns the result of an earlier revert with this id, or null if the id is unused. */
    private @Nullable Reverted known(PastViews past, Request request) {
        Reply reply = null;
        for (TxnId id : state.owners()
                .writeAndReadOnlyIds(request.txnId(), request.agent().namespace())) {
            Reply fate = past.fate(id);
            reply = reply == null || fate instanceof Reply.Committed ? fate : reply;
        }
        if (reply == null) {
            return null;
        }
        if (!(reply instanceof Reply.Committed committed)) {
            throw Refusals.of(request.txnId(), reply);
        }
        CommittedTransaction commit = past.machine().journal().find(committed.commitTs());
        if (commit == null || !request.isMadeBy(commit)) {
            throw Refusals.of(request.txnId(), new Reply.IdReused());
        }
        return new Reverted(
                committed.again(),
                commit.events().stream().map(event -> event.key().name()).toList());
    }

    /**
     * Returns whether all members support large transactions. Until then a revert is limited to the normal size and
     * computed on the receiving node, because an older leader would treat any timeline as main.
     */
    private boolean mayBeLarge() {
        return state.featureLevel() >= FeatureLevel.TIMELINES;
    }

    /** Fails as soon as the collected changes exceed what can be committed, which bounds memory. */
    private static void requireFit(String limit, long max, long actual) {
        if (actual > max) {
            throw new ServiceException(
                    ErrorKind.LIMIT_EXCEEDED,
                    "the revert needs at least " + actual + ", but " + limit + " is " + max
                            + "; nothing was applied. Revert some keys individually first, then the agent; keys that are"
                            + " already reverted do not count",
                    Refusals.limit(limit, max, actual));
        }
    }

    private CompletableFuture<Reverted> commit(CallContext caller, Request request, Compared compared) {
        List<Change> changes = compared.changes();
        CommitTransaction transaction = new CommitTransaction(
                request.txnId(),
                changes.stream().map(Change::operation).toList(),
                List.of(compared.guard()),
                changes.stream().map(Change::read).toList(),
                request.labelled(),
                // Like a merge, a revert is rare and cannot be split, so it may have as many operations.
                changes.size() > limits.transactionOperationsMax());
        List<String> names = changes.stream().map(change -> change.key().name()).toList();
        CompletableFuture<Reply.Committed> commit = mayBeLarge()
                ? state.commitHere(caller, transaction, CommitSource.CLIENT)
                : state.commit(caller, transaction);
        return commit.thenApply(committed -> new Reverted(committed, names))
                .exceptionallyCompose(failure -> settle(caller, request, failure));
    }

    /** Recovers the result if an earlier attempt with this id committed during the comparison. */
    private CompletableFuture<Reverted> settle(CallContext caller, Request request, Throwable failure) {
        if (Failures.of(failure).kind() != ErrorKind.TXN_ID_REUSED) {
            return CompletableFuture.failedFuture(failure);
        }
        return readAndBegin(caller, request)
                .thenCompose(begun -> begun instanceof Known known
                        ? CompletableFuture.completedFuture(known.reverted())
                        : CompletableFuture.failedFuture(failure));
    }
}
