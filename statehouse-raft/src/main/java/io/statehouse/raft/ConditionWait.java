package io.statehouse.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition of Ratis that has no notification. */
public final class ConditionWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private ConditionWait() {}

    /** Waits for so long; false when the thread was interrupted meanwhile. */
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

    /** Returns when the condition holds, and throws the given failure when it does not by the deadline. */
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
