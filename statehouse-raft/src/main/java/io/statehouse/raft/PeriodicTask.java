package io.statehouse.raft;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Looks at something again and again, in a thread of its own. */
public abstract class PeriodicTask implements AutoCloseable {
    private final Duration first;
    private final Duration pause;
    private final ScheduledExecutorService thread;

    /** @param first after which it looks for the first time; then it looks again after each pause */
    protected PeriodicTask(String threadName, Duration first, Duration pause) {
        this.first = first;
        this.pause = pause;
        this.thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name(threadName).daemon().factory());
    }

    /** An exception that leaves it ends all looks. */
    protected abstract void poll();

    public final void start() {
        var unused =
                thread.scheduleWithFixedDelay(this::poll, first.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public final void close() {
        thread.shutdownNow();
    }
}
