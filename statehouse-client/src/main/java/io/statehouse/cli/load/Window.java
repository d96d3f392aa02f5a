package io.statehouse.cli.load;

import java.time.Duration;

/**
 * The measurement interval of a load run, in {@link System#nanoTime} values. Latency is recorded for operations that
 * start in it, however late they end; throughput counts those that end in it.
 */
public record Window(long start, long end) {
    /** Returns a window that starts after a warm-up that starts now. */
    public static Window after(Duration warmup, Duration measured) {
        long start = System.nanoTime() + warmup.toNanos();
        return new Window(start, start + measured.toNanos());
    }

    public boolean contains(long time) {
        return time - start >= 0 && time - end < 0;
    }

    public boolean hasEnded() {
        return System.nanoTime() - end >= 0;
    }

    public double seconds() {
        return (end - start) / 1e9;
    }
}
