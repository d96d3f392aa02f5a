package io.statehouse.node.agent.session;

import io.statehouse.node.decision.CallerPermits;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reducer.SessionReducer;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An operator's reducer with a limit on its concurrent runs, including runs that never terminate. */
final class LoadedReducer {
    private static final int RUNS_MAX = 2;

    private final String name;
    private final String version;
    private final SessionReducer code;
    private final ClassLoader classes;
    private final Semaphore runs = new Semaphore(RUNS_MAX, true);

    /** One run per caller, so that a caller with many requests delays only itself. */
    private final CallerPermits callers = new CallerPermits(1);

    /** The deadline of each caller's current run, in terms of {@link System#nanoTime}. */
    private final ConcurrentHashMap<String, Long> ends = new ConcurrentHashMap<>();

    LoadedReducer(String name, String version, SessionReducer code, ClassLoader classes) {
        this.name = name;
        this.version = version;
        this.code = code;
        this.classes = classes;
    }

    String name() {
        return name;
    }

    String version() {
        return version;
    }

    SessionReducer code() {
        return code;
    }

    /**
     * Runs reducer code once a slot is free and the caller has no other run. The wait does not block the caller's other
     * calls.
     *
     * @param end the deadline, in terms of {@link System#nanoTime}
     */
    @SuppressWarnings("try") // the resource is only closed
    <T> T call(String caller, Callable<T> work, long end)
            throws ExecutionException, TimeoutException, InterruptedException {
        try (var idle = WaiterThreads.idle()) {
            enter(caller, end);
            return PluginExecutor.call(
                    "statehouse-reducer-" + name, classes, work, end - System.nanoTime(), () -> leave(caller));
        }
    }

    private void enter(String caller, long end) throws InterruptedException {
        if (!callers.tryAcquire(caller, end - System.nanoTime())) {
            Long runEnd = ends.get(caller);
            boolean isOverdue = runEnd != null && runEnd - System.nanoTime() < 0;
            throw overloaded(
                    isOverdue
                            ? "is in use by an earlier call of the caller, and the limit is one per caller"
                                    + " (reducerRunsMax): that call is still running after its timeout, and if it"
                                    + " never returns, only a restart of this node ends it"
                            : "is in use by another call of the caller, and the limit is one per caller"
                                    + " (reducerRunsMax)",
                    "reducerRunsMax");
        }
        boolean isIn = false;
        try {
            isIn = runs.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            if (!isIn) {
                callers.release(caller);
            }
        }
        if (!isIn) {
            throw overloaded(
                    "is in use by " + RUNS_MAX + " calls, which is the limit (reducerRunsMax)", "reducerRunsMax");
        }
        ends.put(caller, end);
    }

    private void leave(String caller) {
        ends.remove(caller);
        runs.release();
        callers.release(caller);
    }

    ServiceException overloaded(String what, String limit) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "reducer " + this + " " + what + "; try later",
                Map.of("reducer", name, "limit", limit, "retry_after_ms", "200"));
    }

    @Override
    public String toString() {
        return name + " " + version;
    }
}
