package io.statehouse.raft.apply;

import io.statehouse.raft.LogException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Futures that wait for an increasing counter, such as the last applied commit, to reach a target. */
public final class AppliedWaiters {
    /** The maximum number of concurrent waiters. Further ones fail as Unavailable. */
    static final int WAITERS_MAX = 100_000;

    private final Executor completer;
    private final ConcurrentSkipListSet<Waiter> waiters =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(Waiter::target).thenComparingLong(Waiter::ticket));
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong tickets = new AtomicLong();
    private final AtomicLong reached;

    /** The failure for all waiters after {@code failAll}; null before. */
    private volatile @Nullable LogException ended;

    /** Creates waiters that {@code completer} completes, so that callbacks never run on the advancing thread. */
    public AppliedWaiters(long start, Executor completer) {
        this.reached = new AtomicLong(start);
        this.completer = completer;
    }

    /** Completes when the counter reaches the target. Canceling the future releases its slot. */
    public CompletableFuture<Void> await(long target) {
        if (reached.get() >= target) {
            return CompletableFuture.completedFuture(null);
        }
        if (waiting.incrementAndGet() > WAITERS_MAX) {
            waiting.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new LogException.Unavailable("more than " + WAITERS_MAX + " requests are waiting", null));
        }
        var waiter = new Waiter(target, tickets.incrementAndGet(), new CompletableFuture<>());
        waiters.add(waiter);
        var _ = waiter.future.whenComplete((done, failure) -> forget(waiter));
        // The counter may have advanced, or failAll may have run, between the first check and the add.
        LogException end = ended;
        if (reached.get() >= target) {
            waiter.future.complete(null);
        } else if (end != null) {
            waiter.future.completeExceptionally(end);
        }
        return waiter.future;
    }

    private void forget(Waiter waiter) {
        waiters.remove(waiter);
        waiting.decrementAndGet();
    }

    public long reached() {
        return reached.get();
    }

    /** Returns whether there are waiters. A later waiter sees {@link #reached} at least as high as it is now. */
    boolean hasWaits() {
        return waiting.get() > 0;
    }

    /** Advances the counter and completes the waiters that it has reached. A lower value is ignored. */
    public void advance(long number) {
        reached.accumulateAndGet(number, Math::max);
        if (isAwaited(number)) {
            completer.execute(this::completeReached);
        }
    }

    /** Uses an iterator, because a concurrent removal could make {@code first()} throw after an emptiness check. */
    private boolean isAwaited(long number) {
        Iterator<Waiter> inOrder = waiters.iterator();
        return inOrder.hasNext() && inOrder.next().target <= number;
    }

    private void completeReached() {
        for (Waiter waiter : waiters) {
            if (waiter.target > reached.get()) {
                return;
            }
            waiter.future.complete(null);
        }
    }

    /** Fails all current and future waiters. */
    public void failAll(LogException reason) {
        ended = reason;
        waiters.forEach(waiter -> waiter.future.completeExceptionally(reason));
    }

    private record Waiter(long target, long ticket, CompletableFuture<Void> future) {}
}
