package io.statehouse.cluster;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for conditions with a deadline. */
public final class Await {
    private static final long POLL_MILLIS_MIN = 20;
    private static final long POLL_MILLIS_MAX = 100;

    /** Each pause is the elapsed time divided by this. */
    private static final int POLL_PARTS = 10;

    private Await() {}

    /** Waits until the condition holds. On timeout, the error names the condition. */
    public static void until(String what, Duration atMost, Supplier<Boolean> condition) {
        value(what, atMost, () -> condition.get() ? Boolean.TRUE : null);
    }

    /** Polls until the result is not null. */
    public static <T> T value(String what, Duration atMost, Supplier<? extends @Nullable T> question) {
        long begin = System.nanoTime();
        while (true) {
            var answer = question.get();
            if (answer != null) {
                return answer;
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - begin);
            if (waited.compareTo(atMost) >= 0) {
                throw new AssertionError("not within " + atMost.toMillis() + " ms: " + what);
            }
            // Back off, because polling a starting node takes CPU time that it needs to become ready.
            pause(Duration.ofMillis(Math.clamp(waited.toMillis() / POLL_PARTS, POLL_MILLIS_MIN, POLL_MILLIS_MAX)));
        }
    }

    /** Sleeps where elapsed time is itself the condition, such as between two faults. */
    public static void pause(Duration time) {
        try {
            new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }

    public static void end(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + thread.getName(), e);
        }
    }
}
