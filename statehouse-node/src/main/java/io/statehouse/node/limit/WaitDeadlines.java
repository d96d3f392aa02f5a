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
 * Ends waits that take too long, and tells when to try again. One thread looks at intervals: a timer for each wait would wake a
 * thread twice for almost every read.
 */
public final class WaitDeadlines implements AutoCloseable {
    /** A wait ends so much too late at most. */
    static final Duration TICK = Duration.ofMillis(20);

    private static final int TICKS_PER_WHEEL = 512;

    /** Before the first repetition; each further one waits twice as long, up to the longest. */
    private static final Duration DELAY_MIN = Duration.ofMillis(10);

    private static final Duration DELAY_MAX = Duration.ofMillis(250);
    private static final int DOUBLINGS_MAX = 5;

    /** While a node stops, others may still elect. */
    private static final Duration FINAL_RETRY_WINDOW = Duration.ofSeconds(2);

    private final RandomGenerator random;

    private final HashedWheelTimer wheel = new HashedWheelTimer(
            Thread.ofPlatform().name("statehouse-deadlines").daemon().factory(),
            TICK.toMillis(),
            TimeUnit.MILLISECONDS,
            TICKS_PER_WHEEL);

    private volatile @Nullable Long retriesEndNanos;

    /** @param random spreads repetitions; used by many threads */
    public WaitDeadlines(RandomGenerator random) {
        this.random = random;
    }

    /** How long to wait before a repetition, counted from 0; half of it is drawn, or those who failed together would come back together. */
    public Duration delay(int round) {
        long longest = Math.min(DELAY_MIN.toNanos() << Math.min(round, DOUBLINGS_MAX), DELAY_MAX.toNanos());
        return Duration.ofNanos(longest - random.nextLong(longest / 2));
    }

    /** Completes after the time; fails with the failure when this node stops and nothing is worth trying any more. */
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

    /** This node stops: what fails is tried again only for a moment. */
    public void stopping() {
        retriesEndNanos = System.nanoTime() + FINAL_RETRY_WINDOW.toNanos();
    }

    /** The same wait, failed with a {@link TimeoutException} when it takes longer, and by a refusal after the end. */
    public <T> CompletableFuture<T> within(Duration timeout, CompletableFuture<T> wait) {
        return within(timeout, wait, TimeoutException::new, () -> Refusals.notReady("this node has stopped"));
    }

    /** The same for a commit, which may still be applied after the timeout: then its outcome is unknown. */
    public <T> CompletableFuture<T> committedWithin(Duration timeout, CompletableFuture<T> commit) {
        return within(
                timeout,
                commit,
                () -> Refusals.outcomeUnknown("timed out waiting for a response"),
                () -> Refusals.outcomeUnknown("this node is stopping"));
    }

    /** The same with the failures that say so. */
    public <T> CompletableFuture<T> within(
            Duration timeout, CompletableFuture<T> wait, Supplier<Exception> late, Supplier<Exception> stopped) {
        if (wait.isDone()) {
            return wait;
        }
        var bounded = wait.copy();
        try {
            var end = wheel.newTimeout(
                    due -> bounded.completeExceptionally(late.get()), timeout.toNanos(), TimeUnit.NANOSECONDS);
            var unused = bounded.whenComplete((done, failure) -> end.cancel());
            return bounded;
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(stopped.get());
        }
    }

    /** Waits under way are not ended any more. */
    @Override
    public void close() {
        wheel.stop();
    }
}
