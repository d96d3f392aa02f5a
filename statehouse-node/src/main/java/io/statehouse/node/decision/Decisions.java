package io.statehouse.node.decision;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.agent.BudgetContract;
import io.statehouse.proto.agent.GuardContract;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.raft.LeaderTerm;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the optimistic read-decide-commit loops through which the layers above the core change state.
 *
 * <p>Each commit is conditional on what was read. After a conflict the decision is made again under a new id derived
 * from the caller's. A client retry with the same id follows the same sequence of ids, finds the committed one and
 * returns its result. These calls block and run on virtual threads.
 */
public final class Decisions {
    /** Maximum attempts before a conflict is returned to the caller. */
    public static final int TRIES_MAX = 64;

    private static final String PARAMS_LABEL = "statehouse.params";

    /**
     * The frequent methods whose first commit stands in for the read barrier; see {@link LeaderTerm}. Claims keep the barrier:
     * without a majority it refuses them cleanly, whereas a claim with an unknown outcome may need a person.
     */
    private static final Set<String> WITHOUT_BARRIER = Set.of(
            BudgetContract.RESERVE.name(),
            BudgetContract.SETTLE.name(),
            BudgetContract.RELEASE.name(),
            RunContract.RECORD.name(),
            GuardContract.FINISH.name(),
            RunLifecycleContract.RELEASE.name());

    private static final int CHANGES_COMMITS_MAX = 2_000;
    private static final long CHANGES_BYTES_MAX = 16L << 20;

    private final StateService state;
    private final KeyRemovals removals;
    private final ValueStarts starts;
    private final BooleanSupplier isStopping;

    public Decisions(StateService state, KeyRemovals removals, ValueStarts starts, BooleanSupplier isStopping) {
        this.state = state;
        this.removals = removals;
        this.starts = starts;
        this.isStopping = isStopping;
    }

    /**
     * The request that a decision serves.
     *
     * @param timeline the timeline of all reads and writes, except those of {@link SharedAgents}
     * @param namespace the namespace of the timeline
     * @param txnId the transaction id, which a retry reuses
     * @param contents distinguishes a retry from a different request with the same id
     * @param source who chooses the keys that are written
     */
    public record Request(
            CallContext caller,
            TimelineId timeline,
            String namespace,
            TxnId txnId,
            Contents contents,
            CommitSource source) {
        /** Creates the call of a method that chooses its own keys. */
        public Request(CallContext caller, TimelineId timeline, String namespace, TxnId txnId, Contents contents) {
            this(caller, timeline, namespace, txnId, contents, CommitSource.METHOD);
        }

        public Request under(TxnId id) {
            return new Request(caller, timeline, namespace, id, contents, source);
        }

        /** Returns this call with its commits authorized like a client's own. */
        public Request asClient() {
            return new Request(caller, timeline, namespace, txnId, contents, CommitSource.CLIENT);
        }

        /** Returns this call with commits that are labeled with a session. */
        public Request inSession(String sessionId) {
            var labeled = new Contents(contents.method(), contents.params(), sessionId);
            return new Request(caller, timeline, namespace, txnId, labeled, source);
        }

        /** Returns the labels of the call's commits, by which a retry is recognized. */
        private List<CommitOrigin.Label> labels() {
            List<CommitOrigin.Label> labels = new ArrayList<>(List.of(
                    new CommitOrigin.Label(CommitSource.METHOD_LABEL, contents.method()),
                    new CommitOrigin.Label(PARAMS_LABEL, contents.params())));
            if (!timeline.equals(TimelineId.MAIN)) {
                labels.add(new CommitOrigin.Label("statehouse.timeline", Integer.toString(timeline.id())));
            }
            if (contents.session() != null) {
                labels.add(new CommitOrigin.Label(RunContract.SESSION_LABEL, contents.session()));
            }
            return labels;
        }
    }

    /**
     * The request, as the labels of its commits record it.
     *
     * @param params a hash of the parameters
     * @param session the session in which it records events, or null
     */
    public record Contents(
            String method, String params, @Nullable String session) {}

    /** The result of deciding on the current state. */
    public sealed interface Step<T> {
        /** A response that needs no commit. */
        record Answered<T>(T answer) implements Step<T> {}

        /**
         * A conditional commit. The response is derived from its first operation.
         *
         * @param readSet the reads that the decision was based on, recorded for provenance
         */
        record Proposed<T>(List<KeyOperation> operations, List<CommitCondition> conditions, List<RecordedRead> readSet)
                implements Step<T> {
            public Proposed {
                operations = List.copyOf(operations);
                conditions = List.copyOf(conditions);
                readSet = List.copyOf(readSet);
            }

            public Proposed(List<KeyOperation> operations, List<CommitCondition> conditions) {
                this(operations, conditions, List.of());
            }
        }
    }

    /**
     * The result of a commit.
     *
     * @param versions the versions that the operations created
     * @param value the value that the first operation put, or null if it put none
     * @param erased the reason why the value is no longer available, or null if it is available
     */
    public record Done(
            CommitTs commitTs,
            long wallMillis,
            List<Long> versions,
            @Nullable JsonBytes value,
            @Nullable CompactedException erased) {
        public Done {
            versions = List.copyOf(versions);
        }

        /** Returns the value that the first operation put, or null. Fails as compacted if it is no longer retained. */
        @Override
        public @Nullable JsonBytes value() {
            if (erased != null) {
                throw Refusals.of(erased);
            }
            return value;
        }
    }

    /**
     * The functions that decide on a commit and build its response.
     *
     * @param repeated builds the response to a retry from the original commit and the current state
     */
    public record Decision<T>(
            Function<StateView, Step<T>> decide, Function<Done, T> answer, BiFunction<Done, StateView, T> repeated) {}

    /** Returns whether this node has begun to stop, and waits for its calls to end. */
    public boolean isStopping() {
        return isStopping.getAsBoolean();
    }

    public AccessPolicy policy() {
        return state.policy();
    }

    /** Returns the feature level that all members support. */
    public int featureLevel() {
        return state.featureLevel();
    }

    /** Returns whether a transaction would be within this node's limits. */
    public boolean fits(List<KeyOperation> operations, int conditions) {
        return state.fits(operations, conditions);
    }

    /** Looks up a timeline other than main by id. Fails if the namespace does not have it. */
    public CompletableFuture<LiveTimeline> timeline(CallContext caller, String namespace, TimelineId timeline) {
        return state.queryHistory(
                caller, namespace, ReadPoint.ANY, past -> past.machine().timeline(timeline, namespace));
    }

    /** Looks up a timeline other than main by name. */
    public TimelineId timeline(CallContext caller, String namespace, String name) {
        LiveTimeline found = await(
                caller,
                state.queryHistory(caller, namespace, ReadPoint.NOW, past -> past.requireTimeline(namespace, name)),
                false);
        return found.timeline();
    }

    /** Runs a query at the read point and waits for the result. */
    public <T> T read(Request request, ReadPoint point, Function<StateView, T> question) {
        return await(request.caller(), begin(request, point, question), false);
    }

    /** Starts a query at the read point without blocking. */
    public <T> CompletableFuture<T> begin(Request request, ReadPoint point, Function<StateView, T> question) {
        return state.readAtOnce(request.caller(), request.namespace(), point, question);
    }

    /**
     * The result of a conditional read.
     *
     * @param answer the new result, or null if the known one is still current
     * @param at the commit at which the result is valid
     */
    public record ConditionalRead<T>(@Nullable T answer, CommitTs at) {}

    /**
     * Queries an agent's current state, unless the agent is unchanged since the known result.
     *
     * @param since the commit of the known result, or null if there is none
     */
    public <T> CompletableFuture<ConditionalRead<T>> readIfChanged(
            Request request, Agent agent, @Nullable CommitTs since, Function<StateView, T> question) {
        return state.queryNow(request.caller(), request.namespace(), ReadPoint.NOW, past -> {
            StateView present = past.present();
            boolean isKnown = since != null && past.isUnchanged(agent, since);
            return new ConditionalRead<>(isKnown ? null : question.apply(present), present.at());
        });
    }

    /** Returns the agent's keys that this node has written, deleted or expired after a commit; empty if it cannot list them all. */
    public Optional<List<Key>> changedKeys(Request request, Agent agent, CommitTs since) {
        return await(
                request.caller(),
                state.queryHistory(
                        request.caller(), request.namespace(), ReadPoint.HERE, past -> changedKeys(past, agent, since)),
                false);
    }

    private static Optional<List<Key>> changedKeys(PastViews past, Agent agent, CommitTs since) {
        if (past.present().lastErasure().isAfter(since)) {
            return Optional.empty();
        }
        var later = new JournalQuery(
                new JournalQuery.Scope.OfAgent(agent),
                since.next(),
                past.present().at(),
                false);
        try {
            JournalPage page = past.read(later, CHANGES_COMMITS_MAX, CHANGES_BYTES_MAX);
            return page.next() != null
                    ? Optional.empty()
                    : Optional.of(page.events().stream()
                            .flatMap(commit -> commit.events().stream())
                            .map(KeyEvent::key)
                            .filter(key -> key.agent().equals(agent))
                            .toList());
        } catch (CompactedException e) {
            return Optional.empty();
        }
    }

    /** Returns the first bytes of a value's JSON text. */
    public byte[] start(Key key, JsonBytes value, int bytesMax) {
        return starts.of(key.agent().namespace(), value, bytesMax);
    }

    /** Waits until the key has no value on this node, or until the timeout. The caller must then read again. */
    public void awaitRemoval(Request request, Key key, Duration most) {
        removals.await(request.caller(), key, most);
    }

    /** Decides and commits, retrying on conflict. All failures are thrown as {@link ServiceException}. */
    public <T> T commit(Request request, Decision<T> decision) {
        LeaderTerm term = WITHOUT_BARRIER.contains(request.contents().method()) ? state.leaderTerm() : null;
        Step.Proposed<T> proposed = term == null ? null : unconfirmedProposal(request, decision, term);
        if (term == null || proposed == null) {
            return commitAfterBarrier(request, decision);
        }
        Done done;
        try {
            CommitTransaction transaction = transaction(request, request.txnId(), proposed);
            done = done(
                    proposed,
                    await(
                            request.caller(),
                            state.commitInTerm(request.caller(), transaction, request.source(), term),
                            true));
        } catch (ServiceException e) {
            return switch (e.kind()) {
                case CONFLICT, TXN_ID_REUSED, NOT_LEADER, NOT_READY -> commitAfterBarrier(request, decision);
                case OUTCOME_UNKNOWN ->
                    commitInDoubt(request, decision, Refusals.withTransactionId(request.txnId(), e));
                default -> throw e;
            };
        }
        return decision.answer().apply(done);
    }

    /** Decides without a read barrier. Returns null for a response or a refusal, which no commit would confirm. */
    private <T> Step.@Nullable Proposed<T> unconfirmedProposal(Request request, Decision<T> decision, LeaderTerm term) {
        try {
            return find(request, ReadPoint.present(new ReadPoint.Freshness.Unconfirmed(term)), decision)
                            instanceof Found.Decided<T>(Step.Proposed<T> proposed)
                    ? proposed
                    : null;
        } catch (ServiceException e) {
            return null;
        }
    }

    /** Continues under the same id with the next leader. No refusal can say that nothing was applied. */
    private <T> T commitInDoubt(Request request, Decision<T> decision, ServiceException unknown) {
        if (!request.caller().mayForward()) {
            throw unknown;
        }
        try {
            return commitAfterBarrier(request, decision);
        } catch (ServiceException e) {
            throw e.kind() == ErrorKind.OUTCOME_UNKNOWN ? e : unknown;
        }
    }

    private <T> T commitAfterBarrier(Request request, Decision<T> decision) {
        ServiceException last = null;
        int conflicts = 0;
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            // Clients rely on this sequence of ids: they resolve each one when the outcome of a call is unknown.
            TxnId id =
                    conflicts == 0 ? request.txnId() : new TxnId(request.txnId().value() + "#" + conflicts);
            switch (find(request.under(id), ReadPoint.NOW, decision)) {
                case Found.Known<T> known -> {
                    return known.answer();
                }
                case Found.Conflicted<T> conflicted -> {
                    last = conflicted.why();
                    conflicts++;
                }
                case Found.Decided<T> decided -> {
                    if (decided.step() instanceof Step.Answered<T> answered) {
                        return answered.answer();
                    }
                    Step.Proposed<T> proposed = (Step.Proposed<T>) decided.step();
                    try {
                        return decision.answer().apply(await(request.caller(), begin(request, id, proposed), true));
                    } catch (ServiceException e) {
                        last = requireConflict(Refusals.withTransactionId(id, e));
                        // If the id is already in use, look it up again: an earlier attempt has completed meanwhile.
                        conflicts += e.kind() == ErrorKind.CONFLICT ? 1 : 0;
                    }
                }
            }
        }
        throw last == null ? Refusals.notReady("no decision was made") : last;
    }

    /** The recorded outcome of an id, or the step to take if the id is unused. */
    private sealed interface Found<T> {
        record Known<T>(T answer) implements Found<T> {}

        record Conflicted<T>(ServiceException why) implements Found<T> {}

        record Decided<T>(Step<T> step) implements Found<T> {}
    }

    private <T> Found<T> find(Request request, ReadPoint point, Decision<T> decision) {
        return await(
                request.caller(),
                state.queryHistory(request.caller(), request.namespace(), point, past -> find(past, request, decision)),
                false);
    }

    private <T> Found<T> find(PastViews past, Request request, Decision<T> decision) {
        TxnId id = request.txnId();
        Reply fate = past.fate(state.owners().owned(id, request.namespace()));
        if (fate == null) {
            return new Found.Decided<>(decision.decide().apply(past.present()));
        }
        if (fate instanceof Reply.Committed committed) {
            KeyEvent first = firstOwn(past, request, committed);
            JsonBytes value = first instanceof KeyEvent.EntryPut put ? put.value() : null;
            boolean isErased = first instanceof KeyEvent.EntryErased
                    || (first instanceof KeyEvent.EntryDeleted deleted && deleted.isErasedPut());
            CompactedException erased = isErased
                    ? new CompactedException(
                            request.namespace(),
                            past.floor(
                                    new JournalQuery.Scope.OfAgent(first.key().agent())))
                    : null;
            Done done = new Done(committed.commitTs(), committed.wallMillis(), committed.versions(), value, erased);
            return new Found.Known<>(decision.repeated().apply(done, past.present()));
        }
        return new Found.Conflicted<>(requireConflict(state.redact(request.caller(), id, Refusals.of(id, fate))));
    }

    /** Returns the commit's first event in the namespace. Fails if a different request committed under this id. */
    private static KeyEvent firstOwn(PastViews past, Request request, Reply.Committed committed) {
        // Read the unscoped journal: it has no retention floor, so old retries are still recognized.
        CommittedTransaction whole =
                past.machine().journal().record(committed.commitTs()).commit();
        // An erasure removes the hash of the parameters and the session id.
        List<CommitOrigin.Label> afterErasure = request.labels().stream()
                .filter(label -> !label.name().equals(PARAMS_LABEL))
                .filter(label -> !label.name().equals(RunContract.SESSION_LABEL))
                .toList();
        if (!whole.origin().labels().equals(request.labels())
                && !whole.origin().labels().equals(afterErasure)) {
            throw TransactionRefusals.reused(request.txnId());
        }
        return whole.events().stream()
                .filter(event -> event.key().agent().namespace().equals(request.namespace()))
                .findFirst()
                .orElseThrow(() -> TransactionRefusals.reused(request.txnId()));
    }

    /**
     * Commits without reading first, for changes that depend only on their conditions. A retry is recognized by its id
     * and contents, so both must be identical.
     */
    public CompletableFuture<Done> beginBlind(
            Request request, List<KeyOperation> operations, List<CommitCondition> conditions) {
        return begin(request, request.txnId(), new Step.Proposed<Void>(operations, conditions));
    }

    private <T> CompletableFuture<Done> begin(Request request, TxnId id, Step.Proposed<T> proposed) {
        return state.commitInTime(request.caller(), transaction(request, id, proposed), request.source())
                .thenApply(committed -> done(proposed, committed));
    }

    private static CommitTransaction transaction(Request request, TxnId id, Step.Proposed<?> proposed) {
        CommitOrigin origin = new CommitOrigin(request.caller().authority().name(), "", request.labels());
        return new CommitTransaction(id, proposed.operations(), proposed.conditions(), proposed.readSet(), origin);
    }

    private static Done done(Step.Proposed<?> proposed, Reply.Committed committed) {
        JsonBytes value = proposed.operations().get(0) instanceof KeyOperation.Put put ? put.value() : null;
        return new Done(committed.commitTs(), committed.wallMillis(), committed.versions(), value, null);
    }

    /** Rethrows the error unless it is a conflict or a reused id, the only errors that are retried. */
    private static ServiceException requireConflict(ServiceException refusal) {
        if (refusal.kind() != ErrorKind.CONFLICT && refusal.kind() != ErrorKind.TXN_ID_REUSED) {
            throw refusal;
        }
        return refusal;
    }

    /** Waits for the future until the caller's deadline. All failures are thrown as {@link ServiceException}. */
    @SuppressWarnings("try") // the resource is only closed
    public static <T> T await(CallContext caller, CompletableFuture<T> future, boolean mayBeApplied) {
        try (var idle = WaiterThreads.idle()) {
            return future.get(caller.timeLeft().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw Refusals.of(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw mayBeApplied
                    ? Refusals.outcomeUnknown("timed out waiting for a response")
                    : Refusals.notReady("timed out waiting for a response");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw mayBeApplied
                    ? Refusals.outcomeUnknown("this node is stopping")
                    : Refusals.notReady("this node is stopping");
        }
    }
}
