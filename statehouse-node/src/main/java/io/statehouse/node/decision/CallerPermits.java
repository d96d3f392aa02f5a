package io.statehouse.node.decision;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Permits that each caller has for itself, so many at once; of callers that use none nothing is kept. */
public final class CallerPermits {
    private final int callerMax;
    private final ConcurrentHashMap<String, Own> callers = new ConcurrentHashMap<>();

    public CallerPermits(int callerMax) {
        this.callerMax = callerMax;
    }

    private record Own(Semaphore permits, int users) {}

    /** The permits of a caller, who must {@link #leave} when it needs them no more. */
    Semaphore enter(String caller) {
        return callers.compute(
                        caller,
                        (same, own) -> own == null
                                ? new Own(new Semaphore(callerMax, true), 1)
                                : new Own(own.permits, own.users + 1))
                .permits;
    }

    /** Waits for a permit of a caller, which must be {@link #release released}; false when there was none in time. */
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

    /** The end of an {@link #enter}. */
    void leave(String caller) {
        callers.computeIfPresent(caller, (same, own) -> own.users == 1 ? null : new Own(own.permits, own.users - 1));
    }
}
