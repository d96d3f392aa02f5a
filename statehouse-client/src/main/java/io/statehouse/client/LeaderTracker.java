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

/** Remembers which endpoint led last and which failed a moment ago, and says which one to try next. */
final class LeaderTracker {
    /** How long a failed endpoint is asked only when there is no other. */
    static final Duration AVOIDED_FOR = Duration.ofSeconds(1);

    /** How long hints are not asked for after a hinted address was out of reach from here. */
    static final Duration HINTS_DISTRUSTED_FOR = Duration.ofSeconds(30);

    private final List<NodeAddress> configured;
    private volatile List<NodeAddress> discovered = List.of();
    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable NodeAddress> leader = new AtomicReference<>();
    private final AtomicInteger turn = new AtomicInteger();
    // Hinted addresses that have answered at least once, so that their silence is a death and not a wrong address.
    private final Set<NodeAddress> reached = ConcurrentHashMap.newKeySet();
    private final Map<NodeAddress, Long> avoidedUntil = new ConcurrentHashMap<>();
    private volatile @Nullable Long hintsDistrustedUntil;

    LeaderTracker(List<NodeAddress> configured, LongSupplier nanoTime) {
        this.configured = configured;
        this.nanoTime = nanoTime;
    }

    /** The leader if one is believed in, else the next endpoint in turn. */
    NodeAddress likelyLeader() {
        NodeAddress believed = leader.get();
        return believed == null ? anyone() : believed;
    }

    /**
     * The next configured endpoint in turn that did not fail a moment ago; if all did, a discovered one that did not; else
     * the next configured one.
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

    /** Members that answer from here, beside the configured ones. */
    void discovered(List<NodeAddress> members) {
        discovered = List.copyOf(members);
    }

    boolean isDiscovered(NodeAddress endpoint) {
        return discovered.contains(endpoint);
    }

    boolean isConfigured(NodeAddress endpoint) {
        return configured.contains(endpoint);
    }

    /** Whether an endpoint has ever answered. */
    boolean hasReached(NodeAddress endpoint) {
        return configured.contains(endpoint) || reached.contains(endpoint);
    }

    /** Whether a call may ask for a hint instead of being forwarded. */
    boolean mayFollowHints() {
        Long until = hintsDistrustedUntil;
        return until == null || nanoTime.getAsLong() - until >= 0;
    }

    /**
     * Where to look for the leader that a member named. Members may know each other by names that mean nothing here, and asking a
     * configured endpoint costs less than finding that out.
     *
     * @param followers those that said that they do not lead
     * @return the hint if it is known to be reached from here, or if no configured endpoint is left to ask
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

    /** An endpoint answered as leader, or a member named it. */
    void leads(NodeAddress endpoint) {
        // Said with each answer, and mostly known.
        if (!endpoint.equals(leader.get())) {
            leader.set(endpoint);
        }
    }

    /** An endpoint is not the leader and knows none. */
    void leadsNot(NodeAddress endpoint) {
        leader.compareAndSet(endpoint, null);
    }

    void onResponse(NodeAddress endpoint) {
        avoidedUntil.remove(endpoint);
        if (!configured.contains(endpoint) && reached.size() < ClientOptions.ENDPOINTS_MAX) {
            reached.add(endpoint);
        }
    }

    /**
     * An endpoint could not be reached or stayed silent.
     *
     * @return whether it was known from a hint alone and never reached: its connection is of no more use
     */
    boolean failed(NodeAddress endpoint) {
        leadsNot(endpoint);
        if (hasReached(endpoint)) {
            avoidedUntil.put(endpoint, nanoTime.getAsLong() + AVOIDED_FOR.toNanos());
            return false;
        }
        // Members may know each other under addresses that mean nothing here; then let them forward.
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
