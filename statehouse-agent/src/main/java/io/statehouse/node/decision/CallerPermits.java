package io.statehouse.node.decision;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Per-caller semaphores that limit concurrency and are discarded when unused. */
public final class CallerPermits {
    private final int callerMax;
    private final ConcurrentHashMap<String, Own> callers = new ConcurrentHashMap<>();

    public CallerPermits(int callerMax) {
        this.callerMax = callerMax;
    }

    private record Own(Semaphore permits, int users) {}

    /** Returns the caller's semaphore. Each call must be paired with {@link #leave}. */
    Semaphore enter(String caller) {
        return callers.compute(
                        caller,
                        (same, own) -> own == null
                                ? new Own(new Semaphore(callerMax, true), 1)
                                : new Own(own.permits, own.users + 1))
                .permits;
    }

    /** Acquires one of the caller's permits, which must be {@link #release released}. Returns false on timeout. */
    public boolean tryAcquire(String caller, long nanos) throws InterruptedException {
        Semaphore own = enter(caller);
        boolean isAcquired = false;
        try {
            isAcquired = own.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            return isAcquired;
        } finally {
            if (!isAcquired) {
                leave(caller);
            }
        }
    }

    public void release(String caller) {
        callers.computeIfPresent(caller, (same, own) -> {
            own.permits.release();
            return own;
        });
        leave(caller);
    }

    /** Drops the reference taken by {@link #enter}. */
    void leave(String caller) {
        callers.computeIfPresent(caller, (same, own) -> own.users == 1 ? null : new Own(own.permits, own.users - 1));
    }
}
