package io.statehouse.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Selects the next endpoint to try, based on the last known leader and on recent failures. */
final class LeaderTracker {
    /** Time after a failure during which an endpoint is used only as a last resort. */
    static final Duration AVOIDED_FOR = Duration.ofSeconds(1);

    /** Time during which no leader hints are requested after a hinted address was unreachable. */
    static final Duration HINTS_DISTRUSTED_FOR = Duration.ofSeconds(30);

    private final List<NodeAddress> configured;
    private volatile List<NodeAddress> discovered = List.of();
    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable NodeAddress> leader = new AtomicReference<>();
    private final AtomicInteger turn = new AtomicInteger();
    // Hinted addresses that have responded before. A failure there means that the node is down, not that the address is
    // wrong.
    private final Set<NodeAddress> reached = ConcurrentHashMap.newKeySet();
    private final Map<NodeAddress, Long> avoidedUntil = new ConcurrentHashMap<>();
    private volatile @Nullable Long hintsDistrustedUntil;

    LeaderTracker(List<NodeAddress> configured, LongSupplier nanoTime) {
        this.configured = configured;
        this.nanoTime = nanoTime;
    }

    /** Returns the presumed leader, or else the next endpoint in round-robin order. */
    NodeAddress likelyLeader() {
        NodeAddress believed = leader.get();
        return believed == null ? anyone() : believed;
    }

    /**
     * Returns the next endpoint in round-robin order that has not failed recently, preferring configured endpoints to
     * discovered ones. If all have failed, returns the next configured one.
     */
    NodeAddress anyone() {
        int start = turn.getAndIncrement();
        NodeAddress fit = fit(configured, start);
        if (fit == null) {
            fit = fit(discovered, start);
        }
        return fit == null ? configured.get(Math.floorMod(start, configured.size())) : fit;
    }

    private @Nullable NodeAddress fit(List<NodeAddress> endpoints, int start) {
        for (int i = 0; i < endpoints.size(); i++) {
            NodeAddress next = endpoints.get(Math.floorMod(start + i, endpoints.size()));
            if (!isAvoided(next)) {
                return next;
            }
        }
        return null;
    }

    /** Sets the reachable members that are known in addition to the configured endpoints. */
    void discovered(List<NodeAddress> members) {
        discovered = List.copyOf(members);
    }

    boolean isDiscovered(NodeAddress endpoint) {
        return discovered.contains(endpoint);
    }

    boolean isConfigured(NodeAddress endpoint) {
        return configured.contains(endpoint);
    }

    /** Returns whether an endpoint is configured or has responded before. */
    boolean hasReached(NodeAddress endpoint) {
        return configured.contains(endpoint) || reached.contains(endpoint);
    }

    /** Returns whether a call may request a leader hint instead of being forwarded. */
    boolean mayFollowHints() {
        Long until = hintsDistrustedUntil;
        return until == null || nanoTime.getAsLong() - until >= 0;
    }

    /**
     * Chooses the endpoint to try after a leader hint. Members may advertise addresses that are unreachable from this
     * client, and trying a configured endpoint is cheaper than finding that out.
     *
     * @param followers the endpoints that reported that they are not the leader, or not ready
     * @return the hint if it is known to be reachable or no configured endpoint is left, and otherwise a configured
     *     endpoint
     */
    NodeAddress nearest(NodeAddress hint, Set<NodeAddress> followers) {
        if (configured.contains(hint) || reached.contains(hint)) {
            return hint;
        }
        return configured.stream()
                .filter(endpoint -> !followers.contains(endpoint) && !isAvoided(endpoint))
                .findFirst()
                .orElse(hint);
    }

    /** Records that an endpoint responded as the leader or was named in a hint. */
    void leads(NodeAddress endpoint) {
        // Called for every response, and the leader rarely changes, so avoid the volatile write.
        if (!endpoint.equals(leader.get())) {
            leader.set(endpoint);
        }
    }

    /** Clears the presumed leader if it is this endpoint. */
    void forgetLeader(NodeAddress endpoint) {
        leader.compareAndSet(endpoint, null);
    }

    void onResponse(NodeAddress endpoint) {
        avoidedUntil.remove(endpoint);
        if (!configured.contains(endpoint) && reached.size() < ClientOptions.ENDPOINTS_MAX) {
            reached.add(endpoint);
        }
    }

    /**
     * Records that an endpoint was unreachable or timed out.
     *
     * @return whether it came from a hint and has never responded, in which case its connection should be dropped
     */
    boolean failed(NodeAddress endpoint) {
        forgetLeader(endpoint);
        if (hasReached(endpoint)) {
            avoidedUntil.put(endpoint, nanoTime.getAsLong() + AVOIDED_FOR.toNanos());
            return false;
        }
        // Members may advertise addresses that are unreachable from this client, so let them forward requests.
        hintsDistrustedUntil = nanoTime.getAsLong() + HINTS_DISTRUSTED_FOR.toNanos();
        return true;
    }

    int size() {
        return configured.size() + discovered.size();
    }

    private boolean isAvoided(NodeAddress endpoint) {
        Long until = avoidedUntil.get(endpoint);
        return until != null && nanoTime.getAsLong() - until < 0;
    }
}
