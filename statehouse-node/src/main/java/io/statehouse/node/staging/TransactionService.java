package io.statehouse.node.staging;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.TransactionOutcome;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Serves staged transactions on their home node: begin, write, delete, commit and abort. */
public final class TransactionService {
    private final StateService state;
    private final AccessPolicy policy;
    private final LimitGuard guard;
    private final NodeLimits limits;
    private final NodeMetrics metrics;
    private final StagedTransactions staged;

    public TransactionService(
            StateService state, StateService.Node node, NodeLimits limits, NodeMetrics metrics, Home home) {
        this.state = state;
        this.policy = node.policy();
        this.guard = node.guard();
        this.limits = limits;
        this.metrics = metrics;
        this.staged = new StagedTransactions(
                limits,
                guard,
                home.nanoTime(),
                () -> StagedTxnId.make(home.clock().millis(), home.random(), home.nodeId()));
        metrics.watchStaged(staged::count, staged::bytes);
    }

    /** The id, clocks and randomness of the node that holds the transactions. */
    public record Home(String nodeId, Clock clock, LongSupplier nanoTime, RandomGenerator random) {}

    /** Begins a transaction. A null timeout selects the configured default. */
    public TxnId begin(CallContext caller, @Nullable Duration timeout, CommitOrigin origin) {
        policy.require(caller, Role.WRITER, null);
        guard.check(origin);
        if (timeout != null && timeout.compareTo(limits.txTimeoutMax()) > 0) {
            throw Refusals.limitExceeded(
                    "txTimeoutMaxMillis", limits.txTimeoutMax().toMillis(), timeout.toMillis());
        }
        return staged.begin(caller.authority(), timeout == null ? limits.txTimeout() : timeout, origin);
    }

    public void write(CallContext caller, TxnId id, Key key, JsonBytes value) {
        stage(caller, id, new KeyOperation.Put(key, value));
    }

    public void delete(CallContext caller, TxnId id, Key key) {
        stage(caller, id, new KeyOperation.Delete(key));
    }

    private void stage(CallContext caller, TxnId id, KeyOperation operation) {
        state.access().requireStaged(caller, id, operation);
        guard.check(id);
        guard.check(operation);
        staged.add(own(caller, id), operation);
    }

    /** Scopes the id to the caller's token by its secret's hash, since another token may later reuse the name. */
    private static TxnId own(CallContext caller, TxnId id) {
        return id.ownedBy(caller.authority().secretSha256());
    }

    /** Commits what was staged. Every outcome but a commit fails the future. */
    public CompletableFuture<Reply.Committed> commit(CallContext caller, TxnId id) {
        guard.check(id);
        return switch (staged.startCommit(own(caller, id))) {
            case StagedTransactions.Found.Ready ready -> commit(caller, ready.transaction());
            case StagedTransactions.Found.InDoubt inDoubt ->
                state.resolve(caller, id).thenCompose(fate -> fail(unless(fate, id, TransactionRefusals.expired(id))));
            case StagedTransactions.Found.Unknown unknown -> commitUnknown(caller, id);
        };
    }

    private CompletableFuture<Reply.Committed> commit(CallContext caller, CommitTransaction transaction) {
        TxnId id = transaction.txnId();
        CompletableFuture<Reply.Committed> response;
        try {
            guard.checkSendable(transaction);
            response = state.commit(caller, transaction);
        } catch (ServiceException refusal) {
            staged.reopen(id);
            throw refusal;
        }
        return response.whenComplete((committed, failure) -> {
            if (failure == null) {
                staged.end(id, new StagedTransactions.Ended.Committed(committed.commitTs()));
            } else {
                settle(id, Failures.of(failure));
            }
        });
    }

    private void settle(TxnId id, ServiceException refusal) {
        switch (refusal.kind()) {
            // Definitely not proposed: the client may commit again before the timeout.
            case NOT_LEADER, NOT_READY, OVERLOADED, STORAGE_FULL, PARTS_MISSING, UNAUTHENTICATED, PERMISSION_DENIED ->
                staged.reopen(id);
            // Final: the outcome is recorded under the id and cannot change.
            case INVALID_REQUEST,
                    LIMIT_EXCEEDED,
                    QUOTA_EXCEEDED,
                    CONFLICT,
                    FENCED,
                    NOT_APPLICABLE,
                    NOT_FOUND,
                    RULE_BROKEN,
                    VERSION_NOT_FOUND,
                    TXN_NOT_FOUND,
                    TXN_EXPIRED,
                    TXN_ALREADY_COMMITTED,
                    TXN_ABORTED,
                    TXN_ID_REUSED,
                    TXN_ID_EXPIRED,
                    TXN_LOST,
                    COMPACTED,
                    CHANGE_REFUSED,
                    FUTURE_POINT -> staged.end(id, new StagedTransactions.Ended.Aborted());
            case OUTCOME_UNKNOWN, STORAGE_ERROR, INTERNAL_ERROR -> {
                metrics.outcomeUnknown();
                staged.markInDoubt(id);
            }
        }
    }

    /** Neither staged nor recently ended here: only the ledger may know the outcome. */
    private CompletableFuture<Reply.Committed> commitUnknown(CallContext caller, TxnId id) {
        if (staged.isStagedByAnyone(id)) {
            // Resolving the id would abort a transaction that another token is about to commit.
            return fail(TransactionRefusals.notFound(id));
        }
        if (StagedTxnId.homeOf(id.value()) != null) {
            // It was lost in a restart or its commit is still in flight; only the log can settle the outcome.
            return state.resolve(caller, id)
                    .thenCompose(fate -> fail(unless(fate, id, TransactionRefusals.notFound(id))));
        }
        return state.fate(caller, id).thenCompose(fate -> fail(forCaller(fate, id)));
    }

    /** Resolves a transaction whose home node is unreachable, so that nothing more can be applied under its id. */
    public CompletableFuture<TransactionOutcome> end(CallContext caller, TxnId id) {
        return state.resolve(caller, id);
    }

    /** Returns the error for a transaction that was resolved because its home node is unreachable. */
    public static ServiceException lost(TxnId id, String home, TransactionOutcome fate) {
        return unless(fate, id, TransactionRefusals.lost(id, home));
    }

    /**
     * Returns the error for an id that was just resolved. An id without another outcome counts as aborted, and so does
     * one that is too old to commit.
     */
    private static ServiceException unless(TransactionOutcome fate, TxnId id, ServiceException ifAborted) {
        boolean isTooOld = fate instanceof TransactionOutcome.Refused refused
                && refused.why().kind() == ErrorKind.TXN_ID_EXPIRED;
        return isTooOld || fate instanceof TransactionOutcome.Aborted ? ifAborted : forCaller(fate, id);
    }

    private static ServiceException forCaller(TransactionOutcome fate, TxnId id) {
        return switch (fate) {
            case TransactionOutcome.Committed committed ->
                TransactionRefusals.alreadyCommitted(id, committed.reply().commitTs());
            case TransactionOutcome.Aborted aborted -> TransactionRefusals.aborted(id);
            case TransactionOutcome.Administered administered -> TransactionRefusals.reused(id);
            case TransactionOutcome.Refused refused -> refused.why();
            case TransactionOutcome.Staged staged -> TransactionRefusals.notFound(id);
            case TransactionOutcome.Unknown unknown -> TransactionRefusals.notFound(id);
        };
    }

    private static <T> CompletableFuture<T> fail(ServiceException refusal) {
        return CompletableFuture.failedFuture(refusal);
    }

    /** Aborts the transaction if it is still open; otherwise does nothing. */
    public void abort(CallContext caller, TxnId id) {
        policy.require(caller, Role.WRITER, null);
        if (staged.abort(own(caller, id))) {
            metrics.aborted();
        }
    }

    /** Returns the operations staged so far, so that the transaction can read its own writes. */
    public List<KeyOperation> operations(CallContext caller, TxnId id) {
        guard.check(id);
        return staged.operations(own(caller, id));
    }

    /** Returns the outcome of an id that is staged on this node or recorded in the ledger. */
    public CompletableFuture<TransactionOutcome> fate(CallContext caller, TxnId id) {
        guard.check(id);
        return staged.isStaged(own(caller, id))
                ? CompletableFuture.completedFuture(new TransactionOutcome.Staged())
                : state.fate(caller, id);
    }

    /** Ends the expired transactions. Called periodically. */
    public void expireDue() {
        metrics.expired(staged.expireDue());
    }
}
