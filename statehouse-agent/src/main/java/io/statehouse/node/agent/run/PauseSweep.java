package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.SessionDecision;
import io.statehouse.node.agent.session.StepEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.RunLifecycleContract.AwaitedCall;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the pauses that no run will return to, and withdraws their approvals.
 *
 * <p>The commit that ends a run removes a bounded number, and {@link #finish} removes the rest. If the node stops in
 * between, the session's next new or completed run does.
 */
final class PauseSweep {
    private static final Logger LOG = LoggerFactory.getLogger(PauseSweep.class);

    static final String SUPERSEDED = "a new message superseded its run";
    static final String COMPLETED = "its run completed without it";
    static final String CANCELLED = "its run was cancelled";
    private static final String FAILED = "its run failed and was not resumed";
    private static final String DISPLACED = "its run was resumed and did not plan the call again";

    /** Each takes up to nine operations, and the caller's events take up to 600 of a transaction's 1,000. */
    private static final int PER_COMMIT_MAX = 24;

    private final MethodCall call;
    private final String sessionId;
    private final Withdrawals withdrawals;

    /** Repeats the latest sweep on a later state; null if there was none. */
    private @Nullable Consumer<RunTable> latest;

    private boolean isIncomplete;

    /** Creates the sweep of one method call. Blocks, so it must not be called inside a decision. */
    PauseSweep(MethodCall call, String sessionId) {
        this.call = call;
        this.sessionId = sessionId;
        this.withdrawals = new Withdrawals(call);
    }

    /**
     * Removes the pauses of the runs that cannot be continued.
     *
     * @param runless the scope in which pauses without a run are removed too, or null to keep them
     * @param runlessReason the reason for withdrawing the approvals of those
     */
    void removeStale(RunTable table, @Nullable RunSelection runless, String runlessReason) {
        latest = later -> removeStale(later, runless, runlessReason);
        remove(table, open -> {
            if (open.run() == null) {
                return runless != null && runless.containsRunless(table.change(), open) ? runlessReason : null;
            }
            StoredRun run = table.find(open.run());
            if (run != null && table.isContinuable(run)) {
                return null;
            }
            RunStatus status = run == null ? RunStatus.SUPERSEDED : run.status();
            if (status == RunStatus.CANCELLED) {
                return CANCELLED;
            }
            return status == RunStatus.COMPLETED ? COMPLETED : status == RunStatus.FAILED ? FAILED : SUPERSEDED;
        });
    }

    /**
     * Removes the pauses of the calls that a run has left behind, which would otherwise make it ready forever.
     *
     * @param awaited the calls at which its worker has paused; empty if the worker does not report them
     */
    void removeDisplaced(RunTable table, String runId, List<AwaitedCall> awaited) {
        latest = later -> removeDisplaced(later, runId, List.of());
        StoredRun run = table.find(runId);
        boolean isPaused = run != null && run.status() == RunStatus.PAUSED;
        remove(table, open -> {
            boolean isOwn = isPaused && runId.equals(open.run());
            return isOwn && (open.isDisplaced() || isPassed(table, open, awaited)) ? DISPLACED : null;
        });
    }

    /** Removes the pauses of the runs that cannot be continued, in commits of its own. */
    void removeAllStale() {
        removeAfterCommit();
        finish();
    }

    /** Leaves the pauses of the runs that a decision ends to {@link #finish}. */
    void removeAfterCommit() {
        latest = table -> removeStale(table, null, "");
        repeatAfterCommit();
    }

    /** Forgets the sweep of a decision that did not commit. */
    void reset() {
        latest = null;
        isIncomplete = false;
    }

    /** Makes {@link #finish} look for pauses again, even if the commit removes all that it saw. */
    void repeatAfterCommit() {
        isIncomplete = true;
    }

    /** Removes the pauses that the commit left. A failure is not the caller's, whose own change has been committed. */
    void finish() {
        try {
            while (isIncomplete && latest != null) {
                Consumer<RunTable> sweep = latest;
                isIncomplete = false;
                var _ = new SessionDecision(call.withNewId(), sessionId, null)
                        .commit(
                                change -> {
                                    sweep.accept(new RunTable(change));
                                    return None.NULL;
                                },
                                (done, present) -> None.NULL);
            }
        } catch (ServiceException e) {
            LOG.warn("pauses of ended runs were left for the next run namespace={}", call.namespace(), e);
        }
    }

    /** Returns whether the worker waits only for other calls, and this pause has ended without a granted approval. */
    private boolean isPassed(RunTable table, Pauses.Open open, List<AwaitedCall> awaited) {
        String ref = open.pause().ref();
        boolean isWholeList = !awaited.isEmpty() && awaited.size() < AwaitedCalls.CALLS_MAX;
        if (!isWholeList || awaited.stream().anyMatch(other -> other.id().equals(ref))) {
            return false;
        }
        StoredApproval approval = approvalOf(table.change(), open);
        return table.views().isReady(open) && (approval == null || !approval.isUnused());
    }

    private @Nullable StoredApproval approvalOf(SessionChange change, Pauses.Open open) {
        return open.approval() == null ? null : StoredApproval.find(change.view(), call.namespace(), open.approval());
    }

    /** @param reasonOf returns the reason to remove a pause, or null to keep it */
    private void remove(RunTable table, Function<Pauses.Open, @Nullable String> reasonOf) {
        int removed = 0;
        for (Pauses.Open open : table.views().pauses()) {
            String reason = reasonOf.apply(open);
            if (reason == null) {
                continue;
            }
            if (removed++ == PER_COMMIT_MAX) {
                isIncomplete = true;
                return;
            }
            remove(table.change(), open, reason);
        }
    }

    private void remove(SessionChange change, Pauses.Open open, String reason) {
        Pauses.remove(change, open.pause().id());
        StoredApproval approval = approvalOf(change, open);
        if (approval != null) {
            withdrawals.withdraw(StepEvents.of(change, open, approval.action()), approval, reason);
        }
        if (open.pause().kind() == PauseKind.TOOL) {
            new UndeliveredClaims(change).keep(open);
        }
    }
}
