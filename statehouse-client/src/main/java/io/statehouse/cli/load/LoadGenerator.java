package io.statehouse.cli.load;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Generates load. Each operation blocks a thread, so the generator's overhead is the same for every system under test.
 */
public final class LoadGenerator {
    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        var thread = new Thread(task, "load");
        thread.setDaemon(true);
        return thread;
    });

    private LoadGenerator() {}

    /**
     * Runs a closed loop, in which each caller starts its next operation when the previous one ends.
     *
     * @param callers each runs one operation, given its start time from {@link System#nanoTime}
     * @param isOver returns true when no more operations should start
     * @return a future that completes when the last operation has ended
     */
    public static CompletableFuture<Void> closedLoop(List<LongConsumer> callers, BooleanSupplier isOver) {
        return CompletableFuture.allOf(callers.stream()
                .map(caller -> CompletableFuture.runAsync(() -> repeat(caller, isOver), THREADS))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static void repeat(LongConsumer caller, BooleanSupplier isOver) {
        while (!isOver.getAsBoolean()) {
            caller.accept(System.nanoTime());
        }
    }

    /**
     * Runs an open loop, in which operations start on a fixed schedule. At the concurrency limit, the next one is
     * delayed.
     *
     * @param perSecond the number of operations to start per second
     * @param end the {@link System#nanoTime} value at which to stop starting operations
     * @param operation runs one operation, given its scheduled start time from {@link System#nanoTime}
     */
    public static CompletableFuture<Void> openLoop(
            double perSecond, int concurrencyMax, long end, LongConsumer operation) {
        return CompletableFuture.runAsync(() -> startByTheClock(perSecond, concurrencyMax, end, operation), THREADS);
    }

    private static void startByTheClock(double perSecond, int concurrencyMax, long end, LongConsumer operation) {
        var idle = new Semaphore(concurrencyMax);
        long start = System.nanoTime();
        for (long due = start, n = 0; due - end < 0; due = start + (long) (++n * 1e9 / perSecond)) {
            for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            idle.acquireUninterruptibly();
            long dueNow = due;
            THREADS.execute(() -> {
                try {
                    operation.accept(dueNow);
                } finally {
                    idle.release();
                }
            });
        }
        idle.acquireUninterruptibly(concurrencyMax);
    }
}
