package io.statehouse.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Acquires, renews and releases leases. Several resources are acquired atomically, waiters are served in FIFO order,
 * and a lease expires unless its holder renews it. Obtain an instance from {@link AgentClient#leases}.
 */
public final class Leases {
    private final AgentClient agents;
    private final String holder;

    Leases(AgentClient agents, String holder) {
        this.agents = agents;
        this.holder = holder;
    }

    /**
     * Acquires all the resources without waiting, provided that all are free and have no waiters.
     *
     * @param timeToLive how long the lease lasts unless it is renewed
     * @param resources the names of the resources
     * @return the lease, or empty if nothing was acquired
     */
    public Optional<Lease> tryAcquire(Duration timeToLive, String... resources) {
        return acquire(timeToLive, Duration.ZERO, resources);
    }

    /**
     * Acquires all the resources, waiting in their queues if necessary.
     *
     * @param timeToLive how long the lease lasts unless it is renewed
     * @param patience the maximum time to wait, capped at about the client's call timeout
     * @param resources the names of the resources
     * @return the lease, or empty if the wait timed out
     */
    public Optional<Lease> acquire(Duration timeToLive, Duration patience, String... resources) {
        return granted(agents.executeWaiting(
                "lease.acquire",
                Map.of(
                        "resources", List.of(resources),
                        "holder", holder,
                        "ttl_ms", timeToLive.toMillis(),
                        "wait_ms", patience.toMillis()),
                patience));
    }

    /**
     * Acquires the resources even if they are held. The previous holders are fenced from then on.
     *
     * @param timeToLive how long the lease lasts unless it is renewed
     * @param resources the names of the resources
     * @return the lease
     */
    public Lease takeOver(Duration timeToLive, String... resources) {
        var asked = Map.of(
                "resources", List.of(resources), "holder", holder, "ttl_ms", timeToLive.toMillis(), "take_over", true);
        return granted(agents.execute("lease.acquire", asked))
                .orElseThrow(() -> new IllegalStateException("a lease was not taken over"));
    }

    private Optional<Lease> granted(Json answer) {
        Map<String, @Nullable Object> members = answer.toMap();
        if (!Boolean.TRUE.equals(members.get("granted"))) {
            return Optional.empty();
        }
        var tokens = new LinkedHashMap<String, Long>();
        for (Object lease : (List<?>) Objects.requireNonNull(members.get("leases"))) {
            Map<?, ?> one = (Map<?, ?>) Objects.requireNonNull(lease);
            Number token = (Number) Objects.requireNonNull(one.get("token"));
            tokens.put(String.valueOf(one.get("resource")), token.longValue());
        }
        return Optional.of(new Lease(holder, tokens));
    }

    /**
     * Extends a lease.
     *
     * @param lease the lease
     * @param timeToLive the new time to live, measured from now
     * @throws StatehouseException.Refused with {@code FENCED} if the lease is no longer held
     */
    public void renew(Lease lease, Duration timeToLive) {
        agents.execute(
                "lease.renew",
                Map.of("fences", fences(lease), "holder", lease.holder(), "ttl_ms", timeToLive.toMillis()));
    }

    /**
     * Releases all resources of a lease.
     *
     * @param lease the lease
     * @throws StatehouseException.Refused with {@code FENCED} if the lease is no longer held
     */
    public void release(Lease lease) {
        agents.execute("lease.release", Map.of("fences", fences(lease)));
    }

    private static List<Map<String, Object>> fences(Lease lease) {
        return lease.tokens().entrySet().stream()
                .map(entry -> Map.<String, Object>of("resource", entry.getKey(), "token", entry.getValue()))
                .toList();
    }
}
