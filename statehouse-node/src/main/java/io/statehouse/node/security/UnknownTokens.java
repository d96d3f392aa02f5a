package io.statehouse.node.security;

import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.ReplicatedLog;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Chooses the error for a token that this node's state lacks. Clients do not retry UNAUTHENTICATED, and even a ready
 * node may not have applied a new token, so that error needs a read barrier first. In doubt, the error is NOT_READY.
 */
final class UnknownTokens {
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(2);
    private static final int WAITING_MAX = 256;
    private static final Set<NotReady.Reason> BEHIND = Set.of(
            NotReady.Reason.NOT_A_MEMBER,
            NotReady.Reason.NO_LEADER,
            NotReady.Reason.NO_MAJORITY,
            NotReady.Reason.CATCHING_UP);

    private final ReplicatedLog log;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    UnknownTokens(ReplicatedLog log) {
        this.log = log;
    }

    /**
     * Returns the exception to throw. An HTTP call waits for it on its virtual thread, before its body is read. A gRPC
     * call may get a {@link PendingRefusal} instead.
     *
     * @param isKnown looks the token up again
     */
    @SuppressWarnings("try") // The resource only marks the wait.
    RuntimeException refusal(BooleanSupplier isKnown) {
        NotReady state = log.notReady();
        if (state != null && BEHIND.contains(state.reason())) {
            return notYet(state.toString());
        }
        if (!waiting.tryAcquire()) {
            return notYet(WAITING_MAX + " calls with unknown tokens are waiting");
        }
        CompletableFuture<Void> barrier = log.awaitReadable().whenComplete((done, failure) -> waiting.release());
        // The lookup must not run on a thread of the log.
        Executor lookup = barrier.isDone() ? Runnable::run : Thread::startVirtualThread;
        CompletableFuture<ServiceException> error = barrier.thenApplyAsync(
                        done -> isKnown.getAsBoolean()
                                ? notYet("it arrived during this call")
                                : Refusals.unauthenticated(),
                        lookup)
                .orTimeout(BARRIER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> notYet("it has not caught up with a leader"));
        if (!error.isDone() && !Thread.currentThread().isVirtual()) {
            return new PendingRefusal(error);
        }
        try (var _ = WaiterThreads.idle()) {
            return error.join();
        }
    }

    private static ServiceException notYet(String reason) {
        return Refusals.notReady("this node cannot check the token yet: " + reason);
    }
}
