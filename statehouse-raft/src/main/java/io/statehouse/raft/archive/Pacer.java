package io.statehouse.raft.archive;

import io.statehouse.raft.ConditionWait;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits CPU-bound work to a quarter of a core for a bounded time, after which it runs at full speed. Not thread-safe.
 *
 * <p>Compressing one interval of a busy log takes hundreds of milliseconds. In one burst, that would take a core from the commits
 * and raise their tail latency.
 */
final class Pacer {
    private static final long SLICE_NANOS = Duration.ofMillis(1).toNanos();
    private static final int PAUSE_PER_WORK = 3;

    private final BooleanSupplier isUrgent;
    private final LongSupplier clock;
    private final LongConsumer sleep;
    private final long deadlineNanos;
    private long sliceBeganNanos;

    /**
     * Starts pacing.
     *
     * @param period the time after which there are no more pauses
     * @param isUrgent suspends the pauses while it holds
     */
    Pacer(Duration period, BooleanSupplier isUrgent) {
        this(period, isUrgent, System::nanoTime, nanos -> {
            boolean _ = ConditionWait.isOver(Duration.ofNanos(nanos));
        });
    }

    Pacer(Duration period, BooleanSupplier isUrgent, LongSupplier clock, LongConsumer sleep) {
        this.isUrgent = isUrgent;
        this.clock = clock;
        this.sleep = sleep;
        this.sliceBeganNanos = clock.getAsLong();
        this.deadlineNanos = sliceBeganNanos + period.toNanos();
    }

    /** Pauses if the work since the last pause has filled a slice. */
    void pauseIfDue() {
        long now = clock.getAsLong();
        long worked = now - sliceBeganNanos;
        long left = deadlineNanos - now;
        if (worked >= SLICE_NANOS && left > 0 && !isUrgent.getAsBoolean()) {
            sleep.accept(Math.min(PAUSE_PER_WORK * worked, left));
            sliceBeganNanos = clock.getAsLong();
        }
    }
}
