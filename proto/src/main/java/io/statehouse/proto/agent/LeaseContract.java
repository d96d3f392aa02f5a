package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Leases with fencing tokens. */
public final class LeaseContract {
    /** The longest time to live of a lease, claim or reservation, and the longest wait: 24 hours. */
    public static final long DURATION_MAX_MS = 86_400_000;

    public static final AgentMethod<AcquireLease, LeaseGrant> ACQUIRE =
            AgentMethod.of("lease.acquire", Access.WRITER, AcquireLease.class, LeaseGrant.class);
    public static final AgentMethod<RenewLease, List<HeldLease>> RENEW =
            AgentMethod.ofList("lease.renew", Access.WRITER, RenewLease.class, HeldLease.class);
    public static final AgentMethod<ReleaseLease, None> RELEASE =
            AgentMethod.of("lease.release", Access.WRITER, ReleaseLease.class, None.class);
    public static final AgentMethod<GetLease, LeaseInfo> GET =
            AgentMethod.of("lease.get", Access.READER, GetLease.class, LeaseInfo.class);

    private LeaseContract() {}

    /** Acquires all the resources or none. With {@code take_over}, fences their current holders. */
    public record AcquireLease(
            List<String> resources,
            @NotEmpty String holder,
            @Max(DURATION_MAX_MS) @Nullable Long ttlMs,
            @Max(DURATION_MAX_MS) @Nullable Long waitMs,
            @Nullable Boolean takeOver) {}

    /** Extends leases that the caller still holds. */
    public record RenewLease(
            List<Fence> fences,
            @NotEmpty String holder,
            @Max(DURATION_MAX_MS) @Nullable Long ttlMs) {}

    /** Releases leases that the caller still holds. */
    public record ReleaseLease(List<Fence> fences) {}

    /** Reads the state of one resource. */
    public record GetLease(@NotEmpty String resource) {}

    /** A resource and the fencing token with which the caller holds it. */
    public record Fence(@NotEmpty String resource, long token) {}

    /** The outcome of an acquisition. {@code leases} is empty unless it was granted. */
    public record LeaseGrant(boolean granted, List<HeldLease> leases) {}

    /** The lease on one resource. */
    public record HeldLease(String resource, long token, String holder, String expiresAt) {}

    /** The state of a resource. {@code queue} names the first ten waiters. */
    public record LeaseInfo(
            String resource,
            boolean held,
            @Nullable String holder,
            long token,
            @Nullable String expiresAt,
            long waiting,
            List<String> queue) {}
}
