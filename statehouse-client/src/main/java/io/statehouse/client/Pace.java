package io.statehouse.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The recent latency and the retry budget that a client's calls share. {@code clients/failover-cases.json} pins the rules. */
final class Pace {
    /** How long a slow response extends the attempt timeout of later calls. */
    private static final long SLOW_NANOS = Duration.ofSeconds(10).toNanos();

    private static final double SLOW_MARGIN = 1.5;
    private static final double RETRIES_MAX = 10;
    private static final double RETRIES_PER_CALL = 0.1;
    private static final double NANOS_PER_RETRY = 5e8;

    /** The calls that have not been credited yet. They are counted without the lock, which only retries need. */
    private final LongAdder calls = new LongAdder();

    private final AtomicInteger shedCalls = new AtomicInteger();

    private volatile @Nullable Slow slow;
    private double retries = RETRIES_MAX;
    private @Nullable Long refilledNanos;

    private record Slow(long timeoutNanos, long untilNanos) {}

    /** Returns the attempt timeout that a recent slow response has needed, or 0. */
    long slowTimeoutNanos(long nowNanos) {
        Slow latest = slow;
        return latest != null && nowNanos - latest.untilNanos < 0 ? latest.timeoutNanos : 0;
    }

    void noteSlow(long nanos, long nowNanos) {
        slow = new Slow((long) (nanos * SLOW_MARGIN), nowNanos + SLOW_NANOS);
    }

    void noteCall() {
        calls.increment();
    }

    /** Counts a call that a node has shed, until it ends. */
    void noteShed(CompletableFuture<?> result) {
        shedCalls.incrementAndGet();
        var _ = result.whenComplete((response, failure) -> shedCalls.decrementAndGet());
    }

    int shedCalls() {
        return shedCalls.get();
    }

    /** Returns whether the budget allows one more retry of new work that a node has shed. */
    synchronized boolean takeRetry(long nowNanos) {
        long passed = refilledNanos == null ? 0 : Math.max(0, nowNanos - refilledNanos);
        refilledNanos = nowNanos;
        earn(passed / NANOS_PER_RETRY + calls.sumThenReset() * RETRIES_PER_CALL);
        if (retries < 1) {
            return false;
        }
        retries--;
        return true;
    }

    /** Makes a retry that was admitted free, so that a backlog drains quickly once the overload is over. */
    synchronized void refundRetry() {
        earn(1);
    }

    private void earn(double more) {
        retries = Math.min(retries + more, RETRIES_MAX);
    }
}
