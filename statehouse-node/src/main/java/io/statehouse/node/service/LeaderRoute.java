package io.statehouse.node.service;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.raft.Leadership;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes leader-only requests to the current leader.
 *
 * <p>A request with a transaction id is retried until the caller's deadline, because the leader can crash or change at
 * any time and the ledger answers a retry with the original result. Only one attempt is in flight at a time.
 */
final class LeaderRoute {
    /** Maximum redirects that are followed without backoff, since the locally known leader may be stale. */
    private static final int HOPS_MAX = 2;

    /** Time reserved for the response to reach the caller before its deadline. */
    private static final Duration RESPONSE_TIME = Duration.ofMillis(100);

    /** The interval for checking whether the member that has not responded yet is still the leader. */
    private static final Duration REPLACED_CHECK = Duration.ofMillis(500);

    /** Outcomes that the state machine records under the id, and that therefore hold for every attempt. */
    private static final Set<ErrorKind> DECIDED = EnumSet.of(
            ErrorKind.CONFLICT,
            ErrorKind.NOT_APPLICABLE,
            ErrorKind.FENCED,
            ErrorKind.TXN_ID_REUSED,
            ErrorKind.TXN_ABORTED);

    private final ReplicatedLog log;
    private final WaitDeadlines deadlines;

    LeaderRoute(ReplicatedLog log, WaitDeadlines deadlines) {
        this.log = log;
        this.deadlines = deadlines;
    }

    /** Executes a non-idempotent request, forwarding it only if nothing was proposed. */
    <T> CompletableFuture<T> once(CompletableFuture<T> here, Function<Member, CompletableFuture<T>> there) {
        return once(here, there, HOPS_MAX);
    }

    private <T> CompletableFuture<T> once(
            CompletableFuture<T> attempt, Function<Member, CompletableFuture<T>> there, int attemptsLeft) {
        return attempt.exceptionallyCompose(failure -> {
            Member leader = Failures.of(failure).kind() == ErrorKind.NOT_LEADER ? otherLeader() : null;
            return leader == null || attemptsLeft == 0
                    ? CompletableFuture.failedFuture(failure)
                    : once(there.apply(leader), there, attemptsLeft - 1);
        });
    }

    private @Nullable Member otherLeader() {
        Leadership known = log.leadership();
        Member leader = known.leader();
        return leader == null || leader.id().equals(known.self().id()) ? null : leader;
    }

    /**
     * Executes an idempotent request with retries.
     *
     * @param here proposes it on this node
     * @param there sends it to the leader
     */
    <T> CompletableFuture<T> repeated(
            CallContext caller, Supplier<CompletableFuture<T>> here, Function<Member, CompletableFuture<T>> there) {
        return here.get().exceptionallyCompose(failure -> new Request<>(caller, here, there).after(failure));
    }

    /**
     * Completes after the backoff. Fails with the given failure if the call was canceled or is out of time, or if this
     * node is not a member, lags or is stopping.
     */
    CompletableFuture<Void> pause(CallContext caller, int round, Throwable failure) {
        Duration wait = deadlines.delay(round);
        boolean isOver = caller.hasHungUp() || caller.timeLeft().compareTo(wait.plus(RESPONSE_TIME)) < 0;
        return isOver || !log.isMember() || log.behind() != null
                ? CompletableFuture.failedFuture(failure)
                : deadlines.pause(wait, failure);
    }

    /** Returns whether an error means that no leader is available, rather than that the request is at fault. */
    static boolean isLeaderless(ErrorKind refusal) {
        return refusal == ErrorKind.NOT_LEADER || refusal == ErrorKind.NOT_READY;
    }

    /** The retry state of one request. */
    private final class Request<T> {
        private final CallContext caller;
        private final Supplier<CompletableFuture<T>> here;
        private final Function<Member, CompletableFuture<T>> there;
        private final CompletableFuture<T> response = new CompletableFuture<>();

        // No lock is needed: the end of one attempt happens-before the start of the next.
        private int hops;
        private int rounds;
        private @Nullable Throwable unknownOutcome;

        private Request(
                CallContext caller, Supplier<CompletableFuture<T>> here, Function<Member, CompletableFuture<T>> there) {
            this.caller = caller;
            this.here = here;
            this.there = there;
        }

        private CompletableFuture<T> after(Throwable failure) {
            failed(failure);
            return response;
        }

        private void failed(Throwable failure) {
            ErrorKind kind = Failures.of(failure).kind();
            Member leader = kind == ErrorKind.NOT_LEADER && hops < HOPS_MAX ? otherLeader() : null;
            if (kind == ErrorKind.OUTCOME_UNKNOWN) {
                unknownOutcome = failure;
            }
            if (leader != null) {
                hops++;
                send(leader);
            } else if (isLeaderless(kind) || (unknownOutcome != null && isOfThisAttempt(kind))) {
                retryLater(failure);
            } else {
                end(failure);
            }
        }

        /** Returns whether the error leaves an earlier attempt's outcome open, so that a retry may resolve it. */
        private static boolean isOfThisAttempt(ErrorKind kind) {
            return kind == ErrorKind.OUTCOME_UNKNOWN || kind == ErrorKind.OVERLOADED;
        }

        private void retryLater(Throwable failure) {
            var _ = pause(caller, rounds++, failure)
                    .whenCompleteAsync(
                            (paused, over) -> {
                                if (over == null) {
                                    retry(failure);
                                } else {
                                    end(failure);
                                }
                            },
                            caller.threads());
        }

        private void retry(Throwable last) {
            Leadership known = log.leadership();
            Member leader = known.leader();
            if (leader == null) {
                retryLater(last);
            } else if (leader.id().equals(known.self().id())) {
                propose();
            } else {
                send(leader);
            }
        }

        private void propose() {
            CompletableFuture<T> attempt;
            try {
                attempt = here.get();
            } catch (RuntimeException e) {
                failed(e);
                return;
            }
            var _ = attempt.whenComplete(this::onAttemptEnded);
        }

        private void send(Member leader) {
            await(leader, there.apply(leader));
        }

        /**
         * Waits for the response while watching for a new leader, because a crashed or partitioned leader stays silent
         * for longer than an election takes.
         */
        private void await(Member leader, CompletableFuture<T> reply) {
            var _ = deadlines
                    .within(
                            REPLACED_CHECK,
                            reply,
                            TimeoutException::new,
                            () -> Refusals.outcomeUnknown("this node is stopping"))
                    .whenComplete((done, failure) -> {
                        if (failure instanceof TimeoutException) {
                            caller.threads().execute(() -> awaitUnlessReplaced(leader, reply));
                        } else {
                            onAttemptEnded(done, failure);
                        }
                    });
        }

        private void awaitUnlessReplaced(Member leader, CompletableFuture<T> reply) {
            Member now = log.leadership().leader();
            if (now == null || now.id().equals(leader.id()) || reply.isDone()) {
                await(leader, reply);
            } else {
                failed(Refusals.outcomeUnknown("node " + leader.id() + " lost leadership before it responded"));
            }
        }

        private void onAttemptEnded(@Nullable T done, @Nullable Throwable failure) {
            if (failure == null) {
                response.complete(done);
            } else {
                failed(failure);
            }
        }

        /** Fails the request. An error that is not a recorded outcome cannot override an earlier unknown outcome. */
        private void end(Throwable failure) {
            boolean isDecided = DECIDED.contains(Failures.of(failure).kind());
            response.completeExceptionally(unknownOutcome == null || isDecided ? failure : unknownOutcome);
        }
    }
}
