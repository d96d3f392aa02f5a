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
 * One limit of a node, divided among its callers: a caller may hold at most {@value #TIMES_FREE} times as much as is free.
 *
 * <p>So a caller alone gets three quarters of the limit, and however much some callers hold, something is left for the next.
 */
public final class FairShareLimiter {
    /** How many times what is free a caller may hold. */
    public static final int TIMES_FREE = 3;

    private final String limit;
    /** What refusals and the log tell: the setting. */
    private final long configuredMax;

    private final long max;
    private final AtomicLong taken = new AtomicLong();

    /** Only callers that hold something. */
    private final ConcurrentHashMap<String, Long> held = new ConcurrentHashMap<>();

    private final LimitLog log;

    /** @param limit its name in refusals and in the log */
    public FairShareLimiter(String limit, long max) {
        this(limit, max, max);
    }

    private FairShareLimiter(String limit, long configuredMax, long max) {
        this.limit = limit;
        this.configuredMax = configuredMax;
        this.max = max;
        this.log = new LimitLog(limit);
    }

    /** A limit of which a caller alone gets all that a setting says; what is kept for others comes on top. */
    public static FairShareLimiter beyond(String limit, long setting) {
        return new FairShareLimiter(
                limit, setting, setting < TIMES_FREE ? setting : setting + (setting + 2) / TIMES_FREE);
    }

    /**
     * Takes an amount for a caller, who must {@link #release} it.
     *
     * @throws ServiceException OVERLOADED when the limit or the caller's share of it is reached; then nothing is taken
     */
    public void take(String caller, long amount) {
        add(caller, amount);
        long all = taken.get();
        long own = held.getOrDefault(caller, 0L);
        if (all > max || (own > amount && isBeyondShare(own, all))) {
            release(caller, amount);
            throw refusal(caller, own - amount, all - amount);
        }
    }

    /** Takes an amount that cannot be refused any more, such as an answer that tells of a commit. */
    public void add(String caller, long amount) {
        taken.addAndGet(amount);
        held.merge(caller, amount, Long::sum);
    }

    /** Refuses a caller who holds more than its share by now. */
    public void requireRoom(String caller) {
        Long own = held.get(caller);
        long all = taken.get();
        if (own != null && isBeyondShare(own, all)) {
            throw refusal(caller, own, all);
        }
    }

    public void release(String caller, long amount) {
        held.computeIfPresent(caller, (same, own) -> own == amount ? null : own - amount);
        taken.addAndGet(-amount);
    }

    /** A limit too small to be divided is first come, first served. */
    private boolean isBeyondShare(long own, long all) {
        return max > TIMES_FREE && own > TIMES_FREE * (max - all);
    }

    private ServiceException refusal(String caller, long own, long all) {
        log.reached(caller, configuredMax, all, own);
        return all >= max
                ? Refusals.overloaded(limit, configuredMax, all)
                : CallerRefusals.beyondShare(limit, configuredMax, caller, own);
    }

    /** The caller that a connection is charged to. */
    public static String host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress internet
                ? "host " + internet.getAddress().getHostAddress()
                : "host " + remote;
    }

    /** Whether a caller who holds nothing would be refused. */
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
