package io.statehouse.cluster.bench.load;

import io.statehouse.cli.load.Window;
import io.statehouse.cluster.Await;
import java.time.Duration;

/**
 * The parameters of one run of a load.
 *
 * @param callers the number of concurrent operations
 * @param warmup the time before measuring starts
 * @param measured the period in which started operations are counted
 */
public record Schedule(int callers, Duration warmup, Duration measured) {
    public Schedule {
        if (callers < 1 || measured.isZero() || measured.isNegative() || warmup.isNegative()) {
            throw new IllegalArgumentException("a load needs a caller and a time, not " + callers + " and " + measured);
        }
    }

    /** Returns the measurement window of a run that starts now. */
    Window window() {
        return Window.after(warmup, measured);
    }

    /** Waits until the window ends, and returns its CPU usage. */
    static CpuShare awaitEnd(Window window) {
        Await.pause(Duration.ofNanos(Math.max(0, window.start() - System.nanoTime())));
        var cpu = new CpuClock();
        Await.pause(Duration.ofNanos(Math.max(0, window.end() - System.nanoTime())));
        return cpu.elapsed();
    }
}
