package io.statehouse.node.host;

import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.Decisions.Decision;
import io.statehouse.node.decision.Decisions.Done;
import io.statehouse.node.decision.Decisions.Request;
import io.statehouse.node.decision.Decisions.Step;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.agent.BudgetContract;
import io.statehouse.proto.agent.GuardContract;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.raft.LeaderTerm;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalQuery;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the optimistic read-decide-commit loop of a request.
 *
 * <p>Each commit is conditional on what was read. After a conflict the decision is made again under a new id derived
 * from the caller's. A client retry with the same id follows the same sequence of ids, finds the committed one and
 * returns its result.
 */
final class CommitLoop {
    /** Maximum attempts before a conflict is returned to the caller. */
    private static final int TRIES_MAX = 64;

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

    private final StateService state;

    CommitLoop(StateService state) {
        this.state = state;
    }

    <T> T commit(Request request, Decision<T> decision) {
        return commit(request, decision, List.of(request.contents().method()));
    }

    /** Commits a decision that combines those of these methods. */
    <T> T commit(Request request, Decision<T> decision, List<String> methods) {
        LeaderTerm term = WITHOUT_BARRIER.containsAll(methods) ? state.leaderTerm() : null;
        Step.Proposed<T> proposed = term == null ? null : unconfirmedProposal(request, decision, term);
        if (term == null || proposed == null) {
            return commitAfterBarrier(request, decision);
        }
        Done done;
        try {
            CommitTransaction transaction = transaction(request, request.txnId(), proposed);
            done = done(
                    proposed,
                    Deadlines.await(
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
            return find(request, ReadPoint.present(new ReadPoint.Freshness.Unconfirmed(term::awaitApplied)), decision)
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
                        return decision.answer()
                                .apply(Deadlines.await(request.caller(), begin(request, id, proposed), true));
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
        return Deadlines.await(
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
            // Read the unscoped journal: it has no retention floor, so old retries are still recognized.
            CommittedTransaction whole =
                    past.machine().journal().record(committed.commitTs()).commit();
            KeyEvent first = firstOwn(request, whole);
            JsonBytes value = first instanceof KeyEvent.EntryPut put ? put.value() : null;
            boolean isErased = first instanceof KeyEvent.EntryErased
                    || (first instanceof KeyEvent.EntryDeleted deleted && deleted.isErasedPut());
            CompactedException erased = first != null && isErased
                    ? new CompactedException(
                            request.namespace(),
                            past.floor(
                                    new JournalQuery.Scope.OfAgent(first.key().agent())))
                    : null;
            Done done =
                    new Done(committed.commitTs(), committed.wallMillis(), committed.versions(), value, erased, whole);
            return new Found.Known<>(decision.repeated().apply(done, past.present()));
        }
        return new Found.Conflicted<>(requireConflict(state.redact(request.caller(), id, Refusals.of(id, fate))));
    }

    /**
     * Returns the commit's first event in the namespace, or null for a compound request, which may have skipped all its operations
     * there. Fails if a different request committed under this id.
     */
    private static @Nullable KeyEvent firstOwn(Request request, CommittedTransaction whole) {
        // A compound request's own labels follow those of its request.
        List<CommitOrigin.Label> labels = whole.origin().labels().stream()
                .takeWhile(label -> !label.name().equals(Decisions.ITEMS_LABEL))
                .toList();
        // An erasure removes the hash of the parameters and the session id.
        List<CommitOrigin.Label> afterErasure = request.labels().stream()
                .filter(label -> !label.name().equals(Decisions.PARAMS_LABEL))
                .filter(label -> !label.name().equals(RunContract.SESSION_LABEL))
                .toList();
        if (!labels.equals(request.labels()) && !labels.equals(afterErasure)) {
            throw TransactionRefusals.reused(request.txnId());
        }
        if (labels.size() < whole.origin().labels().size()) {
            return null;
        }
        return whole.events().stream()
                .filter(event -> event.key().agent().namespace().equals(request.namespace()))
                .findFirst()
                .orElseThrow(() -> TransactionRefusals.reused(request.txnId()));
    }

    <T> CompletableFuture<Done> begin(Request request, TxnId id, Step.Proposed<T> proposed) {
        return state.commitInTime(request.caller(), transaction(request, id, proposed), request.source())
                .thenApply(committed -> done(proposed, committed));
    }

    private static CommitTransaction transaction(Request request, TxnId id, Step.Proposed<?> proposed) {
        String actor = proposed.origin().actor();
        var origin = new CommitOrigin(
                actor.isEmpty() ? request.caller().authority().name() : actor,
                "",
                Stream.concat(request.labels().stream(), proposed.origin().labels().stream())
                        .toList());
        return new CommitTransaction(id, proposed.operations(), proposed.conditions(), proposed.readSet(), origin);
    }

    private static Done done(Step.Proposed<?> proposed, Reply.Committed committed) {
        return Done.of(proposed.operations(), committed.commitTs(), committed.wallMillis(), committed.versions());
    }

    /** Rethrows the error unless it is a conflict or a reused id, the only errors that are retried. */
    private static ServiceException requireConflict(ServiceException refusal) {
        if (refusal.kind() != ErrorKind.CONFLICT && refusal.kind() != ErrorKind.TXN_ID_REUSED) {
            throw refusal;
        }
        return refusal;
    }
}
