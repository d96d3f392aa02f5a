package io.statehouse.raft;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a task periodically on a dedicated thread. */
public abstract class PeriodicTask implements AutoCloseable {
    private final Duration first;
    private final Duration pause;
    private final ScheduledExecutorService thread;

    /** Creates a task that first runs after {@code first}, and then with a delay of {@code pause} between runs. */
    protected PeriodicTask(String threadName, Duration first, Duration pause) {
        this.first = first;
        this.pause = pause;
        this.thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name(threadName).daemon().factory());
    }

    /** Runs the task once. An uncaught exception cancels all further runs. */
    protected abstract void poll();

    public final void start() {
        var _ = thread.scheduleWithFixedDelay(this::poll, first.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs the task once more, as soon as its thread is free. Does nothing after {@link #close}. */
    public final void pollNow() {
        try {
            thread.execute(this::poll);
        } catch (RejectedExecutionException e) {
            // Closed.
        }
    }

    @Override
    public final void close() {
        thread.shutdownNow();
    }
}
