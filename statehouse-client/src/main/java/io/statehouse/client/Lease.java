package io.statehouse.client;

import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.LeaseContract.LeaseGrant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A time-limited claim on one or more resources, each with a monotonically increasing fencing token.
 *
 * <p>A lease can expire between a local check and a write. Guard writes with {@link Commit.Builder#fence}, which makes
 * the server refuse the commit with {@code FENCED} if the lease has expired or was taken over.
 *
 * @param holder the holder's name
 * @param tokens the fencing token of each resource
 */
public record Lease(String holder, Map<String, Long> tokens) {
    /** Creates an instance with immutable copies of the given collections. */
    public Lease {
        tokens = Collections.unmodifiableMap(new LinkedHashMap<>(tokens));
    }

    static Lease of(String holder, LeaseGrant grant) {
        Map<String, Long> tokens = new LinkedHashMap<>();
        grant.leases().forEach(lease -> tokens.put(lease.resource(), lease.token()));
        return new Lease(holder, tokens);
    }

    List<Fence> fences() {
        return tokens.entrySet().stream()
                .map(entry -> new Fence(entry.getKey(), entry.getValue()))
                .toList();
    }

    /**
     * {@return the fencing token of a single-resource lease}
     *
     * @throws IllegalStateException if the lease does not cover exactly one resource
     */
    public long token() {
        if (tokens.size() != 1) {
            throw new IllegalStateException("the lease is on " + tokens.size() + " resources");
        }
        return tokens.values().iterator().next();
    }
}
