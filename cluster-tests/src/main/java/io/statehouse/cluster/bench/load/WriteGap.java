package io.statehouse.cluster.bench.load;

import io.statehouse.cli.load.LoadGenerator;
import io.statehouse.cli.load.LongestGap;
import io.statehouse.cli.load.Window;
import io.statehouse.cluster.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Measures the longest time without an acknowledged write around a fault, while callers keep retrying. */
public final class WriteGap {
    private static final long FLOWING = 200;
    private static final Duration FLOWING_MAX = Duration.ofSeconds(30);
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
    /**
     * How long to keep measuring after the first new write, because a second gap right after it belongs to the same
     * fault.
     */
    private static final Duration AFTERWARDS = Duration.ofSeconds(2);

    private static final Duration RUN_MAX = Duration.ofHours(1);

    private final AtomicLong acknowledged = new AtomicLong();
    private volatile LongestGap gap = new LongestGap(Window.after(Duration.ZERO, RUN_MAX));
    private volatile long struck = Long.MAX_VALUE;
    private volatile boolean hasRecovered;
    private volatile boolean isOver;

    private WriteGap() {}

    /**
     * Runs the load, injects the fault once writes succeed, and returns the longest later gap between acknowledgments.
     */
    public static Duration around(List<Caller> callers, Runnable fault) {
        return new WriteGap().measure(callers, fault);
    }

    private Duration measure(List<Caller> callers, Runnable fault) {
        CompletableFuture<Void> load = LoadGenerator.closedLoop(
                callers.stream()
                        .<LongConsumer>map(caller -> began -> write(caller, began))
                        .toList(),
                () -> isOver);
        try {
            Await.until("writes flow", FLOWING_MAX, () -> acknowledged.get() >= FLOWING);
            gap = new LongestGap(Window.after(Duration.ZERO, RUN_MAX));
            fault.run();
            // The fault counts from here, because writes still succeed while the node to kill is being looked up.
            struck = System.nanoTime();
            Await.until("a write that began after the fault is acknowledged", RECOVERY_MAX, () -> hasRecovered);
            Await.pause(AFTERWARDS);
            return Duration.ofNanos(gap.longest().nanos());
        } finally {
            isOver = true;
            load.orTimeout(RECOVERY_MAX.toSeconds(), TimeUnit.SECONDS).join();
        }
    }

    private void write(Caller caller, long began) {
        try {
            long _ = caller.call();
            gap.succeeded(System.nanoTime());
            acknowledged.incrementAndGet();
            if (struck != Long.MAX_VALUE && began - struck > 0) {
                hasRecovered = true;
            }
        } catch (Exception e) {
            // The write failed or has an unknown outcome, so continue with a new one.
            Thread.onSpinWait();
        }
    }
}
