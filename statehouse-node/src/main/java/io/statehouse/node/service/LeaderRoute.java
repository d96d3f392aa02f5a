package io.statehouse.node.service;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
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
 * Has the leader execute what only a leader can, wherever it is.
 *
 * <p>A request with a transaction id is sent again until its caller's time is over: the leader may die, lose leadership or hand it
 * over at any moment, and the ledger answers a repetition with what the first try did. One try is under way at a time.
 */
final class LeaderRoute {
    /** Tries that follow each other without a wait: the leader that is known here may be the last one. */
    private static final int HOPS_MAX = 2;

    /** What an answer needs to reach its caller in time. */
    private static final Duration RESPONSE_TIME = Duration.ofMillis(100);

    /** How often it is asked whether a member that owes an answer still leads. */
    private static final Duration REPLACED_CHECK = Duration.ofMillis(500);

    /** What the replicated state decided about an id, and keeps under it, holds for every try of it. */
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

    /** Executes a request that would be done twice if it were repeated: it is sent on only when nothing was proposed. */
    <T> CompletableFuture<T> once(CompletableFuture<T> here, Function<Member, CompletableFuture<T>> there) {
        return once(here, there, HOPS_MAX);
    }

    private <T> CompletableFuture<T> once(
            CompletableFuture<T> attempt, Function<Member, CompletableFuture<T>> there, int attemptsLeft) {
        return attempt.exceptionallyCompose(failure -> {
            Member leader = Refusals.of(failure).kind() == ErrorKind.NOT_LEADER ? otherLeader() : null;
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
     * Executes a request that has the same effect however often it is sent.
     *
     * @param here proposes it on this node
     * @param there sends it to the leader
     */
    <T> CompletableFuture<T> repeated(
            CallContext caller, Supplier<CompletableFuture<T>> here, Function<Member, CompletableFuture<T>> there) {
        return here.get().exceptionallyCompose(failure -> new Request<>(caller, here, there).after(failure));
    }

    /** Completes when something that failed may be tried again; fails with the failure when it is final, or the time is over. */
    CompletableFuture<Void> pause(CallContext caller, int round, Throwable failure) {
        Duration wait = deadlines.delay(round);
        boolean isOver = caller.hasHungUp() || caller.timeLeft().compareTo(wait.plus(RESPONSE_TIME)) < 0;
        return isOver || !log.isMember() ? CompletableFuture.failedFuture(failure) : deadlines.pause(wait, failure);
    }

    /** Whether a refusal says that a leader is missing, and nothing against the request. */
    static boolean isLeaderless(ErrorKind refusal) {
        return refusal == ErrorKind.NOT_LEADER || refusal == ErrorKind.NOT_READY;
    }

    /** A request on its way through its tries. */
    private final class Request<T> {
        private final CallContext caller;
        private final Supplier<CompletableFuture<T>> here;
        private final Function<Member, CompletableFuture<T>> there;
        private final CompletableFuture<T> response = new CompletableFuture<>();

        // Written by one try after the other; the end of a try happens before the start of the next one.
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
            ErrorKind kind = Refusals.of(failure).kind();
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

        /** Whether an earlier try may have been applied, and another one may find out. */
        private static boolean isOfThisAttempt(ErrorKind kind) {
            return kind == ErrorKind.OUTCOME_UNKNOWN || kind == ErrorKind.OVERLOADED;
        }

        private void retryLater(Throwable failure) {
            var unused = pause(caller, rounds++, failure)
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
            var unused = attempt.whenComplete(this::onAttemptEnded);
        }

        private void send(Member leader) {
            await(leader, there.apply(leader));
        }

        /** A leader that lost its power or its network is silent for longer than the others need to elect another one. */
        private void await(Member leader, CompletableFuture<T> reply) {
            var unused = deadlines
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

        /** A refusal that is no decision speaks of the last try alone. */
        private void end(Throwable failure) {
            boolean isDecided = DECIDED.contains(Refusals.of(failure).kind());
            response.completeExceptionally(unknownOutcome == null || isDecided ? failure : unknownOutcome);
        }
    }
}
