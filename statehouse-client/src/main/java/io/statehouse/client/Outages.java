package io.statehouse.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tracks how long endpoints have not responded.
 *
 * <p>Members soon stop naming a leader that has died. If they still name one, only this client is cut off from it, for
 * example because it has cached the address of a replaced container.
 */
final class Outages {
    /** Longer than the default election timeout, so that an ordinary failover is not a lasting outage. */
    static final Duration LASTING = Duration.ofSeconds(2);

    /** Time after the last failed attempt at which an endpoint is worth another one. */
    static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(10);

    private final LongSupplier nanoTime;
    private final Map<NodeAddress, Outage> outages = new ConcurrentHashMap<>();

    private record Outage(long fromNanos, long toNanos) {}

    Outages(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records that an attempt, which started at the given time, has ended without a response. */
    void onNoResponse(NodeAddress endpoint, long startNanos) {
        outages.values().removeIf(this::isForgotten);
        outages.merge(
                endpoint,
                new Outage(startNanos, nanoTime.getAsLong()),
                (earlier, later) -> new Outage(earlier.fromNanos(), later.toNanos()));
    }

    void onResponse(NodeAddress endpoint) {
        outages.remove(endpoint);
    }

    boolean isLasting(NodeAddress endpoint) {
        Outage outage = outages.get(endpoint);
        return outage != null && !isForgotten(outage) && outage.toNanos() - outage.fromNanos() >= LASTING.toNanos();
    }

    private boolean isForgotten(Outage outage) {
        return nanoTime.getAsLong() - outage.toNanos() >= FORGOTTEN_AFTER.toNanos();
    }
}
