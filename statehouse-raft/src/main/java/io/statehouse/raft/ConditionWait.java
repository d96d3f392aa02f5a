package io.statehouse.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for conditions for which Ratis offers no notification. */
public final class ConditionWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private ConditionWait() {}

    /** Sleeps for the given duration. Returns false if the thread was interrupted. */
    public static boolean isOver(Duration pause) {
        long end = System.nanoTime() + pause.toNanos();
        for (long left = pause.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.currentThread().isInterrupted()) {
                return false;
            }
        }
        return true;
    }

    /** Blocks until the condition holds, or throws the given failure at the deadline. */
    public static void until(long deadlineNanos, BooleanSupplier condition, Supplier<LogException> failure)
            throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw failure.get();
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
