package io.statehouse.node.service;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Waits until this node's state is as fresh as a read requires, at most until the caller's deadline. */
final class ReadWaits {
    private final ReplicatedLog log;
    private final LeaderRoute leader;
    private final WaitDeadlines deadlines;

    ReadWaits(ReplicatedLog log, LeaderRoute leader, WaitDeadlines deadlines) {
        this.log = log;
        this.leader = leader;
        this.deadlines = deadlines;
    }

    /** Completes when this node may answer a read at the point. */
    CompletableFuture<Void> fresh(CallContext caller, ReadPoint point) {
        // History is immutable, so an applied commit needs no confirmation from the leader.
        if (point.moment() instanceof ReadPoint.Moment.AtCommit at && isApplied(at.commitTs())) {
            return CompletableFuture.completedFuture(null);
        }
        return switch (point.freshness()) {
            case ReadPoint.Freshness.Local local -> {
                requireMember();
                yield CompletableFuture.completedFuture(null);
            }
            case ReadPoint.Freshness.Linearizable now -> readable(caller);
            case ReadPoint.Freshness.Unconfirmed in -> bounded(in.applied().get(), caller.timeLeft());
            case ReadPoint.Freshness.AtLeast at -> bounded(log.awaitApplied(at.commitTs()), caller.timeLeft());
        };
    }

    /** Waits for a read barrier. Reads are safe to retry, so it retries across leader changes until the deadline. */
    CompletableFuture<Void> readable(CallContext caller) {
        return readable(caller, 0);
    }

    private CompletableFuture<Void> readable(CallContext caller, int round) {
        CompletableFuture<Void> wait = bounded(log.awaitReadable(), caller.timeLeft());
        return !caller.mayForward() || (wait.isDone() && !wait.isCompletedExceptionally())
                ? wait
                : wait.exceptionallyCompose(failure ->
                        LeaderRoute.isLeaderless(Failures.of(failure).kind())
                                ? leader.pause(caller, round, failure)
                                        .thenComposeAsync(paused -> readable(caller, round + 1), caller.threads())
                                : CompletableFuture.failedFuture(failure));
    }

    /** Rejects local reads on a non-member, whose state would silently go stale. */
    private void requireMember() {
        if (!log.isMember()) {
            throw Refusals.notReady(NodeHealth.NO_MEMBER);
        }
    }

    private boolean isApplied(CommitTs at) {
        return !at.isAfter(log.query(machine -> machine.view().at()));
    }

    private CompletableFuture<Void> bounded(CompletableFuture<Void> wait, Duration timeout) {
        return deadlines.within(timeout, wait).exceptionallyCompose(failure -> {
            if (failure instanceof TimeoutException) {
                wait.cancel(false);
                return CompletableFuture.failedFuture(Refusals.notReady(
                        "this node did not reach the requested commit within " + timeout.toMillis() + " ms"));
            }
            return CompletableFuture.failedFuture(failure);
        });
    }
}
