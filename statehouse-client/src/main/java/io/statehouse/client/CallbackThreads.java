package io.statehouse.client;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs callbacks on the application's executor or on an internal pool. */
final class CallbackThreads implements Executor, AutoCloseable {
    private final Executor threads;
    private final @Nullable ExecutorService own;

    /** Uses {@code callbacks}, or a cached thread pool if that is null. */
    CallbackThreads(@Nullable Executor callbacks) {
        ExecutorService pool = callbacks == null ? Executors.newCachedThreadPool(CallbackThreads::thread) : null;
        this.own = pool;
        this.threads = pool == null ? Objects.requireNonNull(callbacks) : pool;
    }

    private static Thread thread(Runnable work) {
        var thread = new Thread(work, "statehouse-client-answers");
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Runs the task on the current thread if the executor rejects it, which happens while the client closes or after
     * the application has shut its executor down.
     */
    @Override
    public void execute(Runnable work) {
        try {
            threads.execute(work);
        } catch (RejectedExecutionException e) {
            work.run();
        }
    }

    /**
     * Returns an executor that runs tasks inline when {@code caller} submits them, which saves a thread switch for a
     * response that arrives while the call is still being sent.
     */
    Executor inlineFor(Thread caller) {
        return work -> {
            if (Thread.currentThread().equals(caller)) {
                work.run();
            } else {
                execute(work);
            }
        };
    }

    /** Shuts down the internal pool. Close the connections first, so that no call is in flight. */
    @Override
    public void close() {
        if (own != null) {
            own.shutdown();
        }
    }
}
