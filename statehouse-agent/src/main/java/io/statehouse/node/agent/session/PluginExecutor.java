package io.statehouse.node.agent.session;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs each plugin call on its own thread, to isolate its exceptions and enforce a timeout. Java cannot kill a thread,
 * so one that ignores its interrupt keeps running and its result is discarded.
 */
final class PluginExecutor {
    private PluginExecutor() {}

    /**
     * Runs the work and returns its result.
     *
     * @param classes the context class loader of the thread
     * @param atEnd runs when the thread ends, even long after a timeout
     * @throws ExecutionException with the exception or error that the work threw
     * @throws TimeoutException if the work takes longer than {@code nanos}
     */
    static <T> T call(String name, ClassLoader classes, Callable<T> work, long nanos, Runnable atEnd)
            throws ExecutionException, TimeoutException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> {
            try {
                task.run();
            } finally {
                atEnd.run();
            }
        });
        thread.setContextClassLoader(classes);
        boolean isStarted = false;
        try {
            thread.start();
            isStarted = true;
            return task.get(nanos, TimeUnit.NANOSECONDS);
        } finally {
            task.cancel(true);
            if (!isStarted) {
                atEnd.run();
            }
        }
    }
}
