package io.statehouse.node.limit;

import io.statehouse.node.error.CallerRefusals;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Divides a node's limit among its callers: a caller may hold at most {@value #TIMES_FREE} times the free amount.
 *
 * <p>A single caller therefore gets three quarters of the limit, and some capacity remains for the next one.
 */
public final class FairShareLimiter {
    /** A caller's maximum share, as a multiple of the free amount. */
    public static final int TIMES_FREE = 3;

    private final String limit;
    /** The configured value, which errors and the log report. */
    private final long configuredMax;

    private final long max;
    private final AtomicLong taken = new AtomicLong();

    /** The amount held by each caller; callers that hold nothing are absent. */
    private final ConcurrentHashMap<String, Long> held = new ConcurrentHashMap<>();

    private final LimitLog log;

    /**
     * Creates a limiter.
     *
     * @param limit the name of the limit in errors and in the log
     */
    public FairShareLimiter(String limit, long max) {
        this(limit, max, max);
    }

    private FairShareLimiter(String limit, long configuredMax, long max) {
        this.limit = limit;
        this.configuredMax = configuredMax;
        this.max = max;
        this.log = new LimitLog(limit);
    }

    /** Creates a limiter that allows a single caller the full setting, with extra capacity for other callers. */
    public static FairShareLimiter beyond(String limit, long setting) {
        return new FairShareLimiter(
                limit, setting, setting < TIMES_FREE ? setting : setting + (setting + 2) / TIMES_FREE);
    }

    /**
     * Acquires an amount for a caller, which must {@link #release} it.
     *
     * @throws ServiceException OVERLOADED if the limit or the caller's share is reached; nothing is acquired then
     */
    public void take(String caller, long amount) {
        add(caller, amount);
        long all = taken.get();
        long own = held.getOrDefault(caller, 0L);
        if (all > max || (own > amount && exceedsShare(own, all))) {
            release(caller, amount);
            throw refusal(caller, own - amount, all - amount);
        }
    }

    /** Acquires an amount unconditionally, such as for the response to a commit, which can no longer be rejected. */
    public void add(String caller, long amount) {
        taken.addAndGet(amount);
        held.merge(caller, amount, Long::sum);
    }

    /** Throws if the caller currently holds more than its share. */
    public void requireRoom(String caller) {
        Long own = held.get(caller);
        long all = taken.get();
        if (own != null && exceedsShare(own, all)) {
            throw refusal(caller, own, all);
        }
    }

    public void release(String caller, long amount) {
        held.computeIfPresent(caller, (same, own) -> own == amount ? null : own - amount);
        taken.addAndGet(-amount);
    }

    /** A limit that is too small to divide is first come, first served. */
    private boolean exceedsShare(long own, long all) {
        return max > TIMES_FREE && own > TIMES_FREE * (max - all);
    }

    private ServiceException refusal(String caller, long own, long all) {
        log.reached(caller, configuredMax, all, own);
        return all >= max
                ? Refusals.overloaded(limit, configuredMax, all)
                : CallerRefusals.shareExceeded(limit, configuredMax, caller, own);
    }

    /** Returns the caller that a connection is charged to. */
    public static String host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress internet
                ? "host " + internet.getAddress().getHostAddress()
                : "host " + remote;
    }

    /** Returns whether even a caller that holds nothing would be rejected. */
    public boolean isFull() {
        return taken.get() >= max;
    }

    public long taken() {
        return taken.get();
    }

    @Override
    public String toString() {
        return taken + " of " + max + " (" + limit + ")";
    }
}
