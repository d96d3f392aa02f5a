package io.statehouse.node.decision;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Threads that may wait: one for each call, however many there are. All of them work on a few processors, which a thread leaves only
 * when it waits; so of each caller no more work at once than leave a processor to others.
 */
public final class WaiterThreads implements Executor {
    private static final ThreadLocal<@Nullable Semaphore> WORKING = new ThreadLocal<>();

    private final Executor threads;
    private final CallerPermits callers;

    /** @param threads makes a virtual thread for each task */
    public WaiterThreads(Executor threads, int processors) {
        this.threads = threads;
        this.callers = new CallerPermits(Math.max(1, processors - Math.ceilDiv(processors, 4)));
    }

    /** For short tasks, and before it is known who calls. */
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** What a caller's tasks are given to. */
    public Executor of(String caller) {
        return task -> threads.execute(() -> work(caller, task));
    }

    /** Does a caller's work in this thread, which is one of these, when it is the caller's turn. */
    public void work(String caller, Runnable task) {
        Semaphore working = callers.enter(caller);
        working.acquireUninterruptibly();
        WORKING.set(working);
        try {
            task.run();
        } finally {
            WORKING.remove();
            working.release();
            callers.leave(caller);
        }
    }

    /** Frees the permit of this thread while it waits, until the result is closed. */
    public static Idle idle() {
        Semaphore working = WORKING.get();
        if (working != null) {
            working.release();
        }
        return () -> {
            if (working != null) {
                working.acquireUninterruptibly();
            }
        };
    }

    /** A wait under way. */
    @FunctionalInterface
    public interface Idle extends AutoCloseable {
        @Override
        void close();
    }
}
