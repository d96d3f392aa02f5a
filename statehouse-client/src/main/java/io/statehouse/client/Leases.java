package io.statehouse.client;

import io.statehouse.proto.agent.LeaseContract;
import io.statehouse.proto.agent.LeaseContract.AcquireLease;
import io.statehouse.proto.agent.LeaseContract.LeaseGrant;
import io.statehouse.proto.agent.LeaseContract.ReleaseLease;
import io.statehouse.proto.agent.LeaseContract.RenewLease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Acquires, renews and releases leases. Several resources are acquired atomically, waiters are served in FIFO order,
 * and a lease expires unless its holder renews it. Obtain an instance from {@link AgentClient#leases}.
 *
 * {@snippet :
 * Leases leases = db.agentLayer().leases("worker-1");
 * leases.tryAcquire(Duration.ofSeconds(30), "report").ifPresent(lease -> {
 *     db.commit(Commit.builder().put("ada", "report", Json.of("done")).fence(lease).build());
 *     leases.release(lease);
 * });
 * }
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
     * @param maxWait the maximum time to wait, capped at about the client's call timeout
     * @param resources the names of the resources
     * @return the lease, or empty if the wait timed out
     */
    public Optional<Lease> acquire(Duration timeToLive, Duration maxWait, String... resources) {
        var request = new AcquireLease(List.of(resources), holder, timeToLive.toMillis(), maxWait.toMillis(), null);
        return granted(agents.callWaiting(LeaseContract.ACQUIRE, request, maxWait));
    }

    /**
     * Acquires the resources even if they are held. Commits that require the previous holders' leases are then refused
     * with {@code FENCED}.
     *
     * @param timeToLive how long the lease lasts unless it is renewed
     * @param resources the names of the resources
     * @return the lease
     */
    public Lease takeOver(Duration timeToLive, String... resources) {
        var request = new AcquireLease(List.of(resources), holder, timeToLive.toMillis(), null, true);
        return granted(agents.call(LeaseContract.ACQUIRE, request))
                .orElseThrow(() -> new IllegalStateException("a lease was not taken over"));
    }

    private Optional<Lease> granted(LeaseGrant grant) {
        return grant.granted() ? Optional.of(Lease.of(holder, grant)) : Optional.empty();
    }

    /**
     * Extends a lease.
     *
     * @param lease the lease
     * @param timeToLive the new time to live, measured from now
     * @throws StatehouseException.Refused with {@code FENCED} if the lease is no longer held
     */
    public void renew(Lease lease, Duration timeToLive) {
        agents.call(LeaseContract.RENEW, new RenewLease(lease.fences(), lease.holder(), timeToLive.toMillis()));
    }

    /**
     * Releases all resources of a lease.
     *
     * @param lease the lease
     * @throws StatehouseException.Refused with {@code FENCED} if the lease is no longer held
     */
    public void release(Lease lease) {
        agents.call(LeaseContract.RELEASE, new ReleaseLease(lease.fences()));
    }
}
