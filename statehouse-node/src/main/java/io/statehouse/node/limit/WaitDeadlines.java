package io.statehouse.node.limit;

import io.netty.util.HashedWheelTimer;
import io.statehouse.node.error.Refusals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Provides timeouts and retry backoff. A single thread ticks at fixed intervals, because a timer per wait would wake a
 * thread twice for almost every read.
 */
public final class WaitDeadlines implements AutoCloseable {
    /** The timer resolution: a timeout fires at most this late. */
    static final Duration TICK = Duration.ofMillis(20);

    private static final int TICKS_PER_WHEEL = 512;

    /** The backoff before the first retry; it doubles with each retry up to the maximum. */
    private static final Duration DELAY_MIN = Duration.ofMillis(10);

    private static final Duration DELAY_MAX = Duration.ofMillis(250);
    private static final int DOUBLINGS_MAX = 5;

    /** How long a stopping node keeps retrying, since the other members may still be electing a leader. */
    private static final Duration FINAL_RETRY_WINDOW = Duration.ofSeconds(2);

    private final RandomGenerator random;

    private final HashedWheelTimer wheel = new HashedWheelTimer(
            Thread.ofPlatform().name("statehouse-deadlines").daemon().factory(),
            TICK.toMillis(),
            TimeUnit.MILLISECONDS,
            TICKS_PER_WHEEL);

    private volatile @Nullable Long retriesEndNanos;

    /**
     * Creates the timer.
     *
     * @param random the source of jitter; must be thread-safe
     */
    public WaitDeadlines(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the backoff for a zero-based retry, with up to 50% jitter so that callers do not retry in lockstep. */
    public Duration delay(int round) {
        long longest = Math.min(DELAY_MIN.toNanos() << Math.min(round, DOUBLINGS_MAX), DELAY_MAX.toNanos());
        return Duration.ofNanos(longest - random.nextLong(longest / 2));
    }

    /** Completes after the delay, or fails with the given failure if this node is stopping and no longer retries. */
    public CompletableFuture<Void> pause(Duration time, Throwable failure) {
        Long end = retriesEndNanos;
        if (end != null && System.nanoTime() - end > 0) {
            return CompletableFuture.failedFuture(failure);
        }
        var pause = new CompletableFuture<Void>();
        try {
            wheel.newTimeout(due -> pause.complete(null), time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (IllegalStateException e) {
            pause.completeExceptionally(failure);
        }
        return pause;
    }

    /** Starts the final retry window of a stopping node. */
    public void stopping() {
        retriesEndNanos = System.nanoTime() + FINAL_RETRY_WINDOW.toNanos();
    }

    /** Adds a timeout that fails with {@link TimeoutException}. Fails with NOT_READY if the timer is already closed. */
    public <T> CompletableFuture<T> within(Duration timeout, CompletableFuture<T> wait) {
        return within(timeout, wait, TimeoutException::new, () -> Refusals.notReady("this node has stopped"));
    }

    /** Adds a timeout to a commit. It fails with OUTCOME_UNKNOWN, because the commit may still be applied. */
    public <T> CompletableFuture<T> committedWithin(Duration timeout, CompletableFuture<T> commit) {
        return within(
                timeout,
                commit,
                () -> Refusals.outcomeUnknown("timed out waiting for a response"),
                () -> Refusals.outcomeUnknown("this node is stopping"));
    }

    /** Adds a timeout, with the given exceptions for expiry and for a closed timer. */
    public <T> CompletableFuture<T> within(
            Duration timeout, CompletableFuture<T> wait, Supplier<Exception> late, Supplier<Exception> stopped) {
        if (wait.isDone()) {
            return wait;
        }
        var bounded = wait.copy();
        try {
            var end = wheel.newTimeout(
                    due -> bounded.completeExceptionally(late.get()), timeout.toNanos(), TimeUnit.NANOSECONDS);
            var _ = bounded.whenComplete((done, failure) -> end.cancel());
            return bounded;
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(stopped.get());
        }
    }

    /** Stops the timer; pending timeouts never fire. */
    @Override
    public void close() {
        wheel.stop();
    }
}
