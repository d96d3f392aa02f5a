package io.statehouse.node.agent.lease;

import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of a lease, and the conditions that check it.
 *
 * <p>{@code held/R} names the holder and expires with the lease. {@code token/R} is written only on acquisition, so its
 * version is the fencing token. A fenced commit requires that version, and a value in {@code held/R}.
 */
public final class LeaseConditions {
    private LeaseConditions() {}

    static Key held(MethodCall call, String resource) {
        return call.agent(ReservedKeys.LEASES).key(ReservedKeys.LEASE_HELD + resource);
    }

    public static Key token(Keyspace call, String resource) {
        return call.agent(ReservedKeys.LEASES).key(ReservedKeys.LEASE_TOKEN + resource);
    }

    public static Key queue(Keyspace call, String resource) {
        return call.agent(ReservedKeys.LEASES).key(ReservedKeys.LEASE_QUEUE + IdempotencyKey.hash(resource));
    }

    /** Returns the conditions of a commit with these fences. */
    public static List<CommitCondition> conditions(MethodCall call, List<Fence> fences) {
        List<CommitCondition> conditions = new ArrayList<>();
        for (Fence fence : fences) {
            conditions.add(new CommitCondition.VersionEquals(token(call, fence.resource()), fence.token()));
            conditions.add(new CommitCondition.Exists(held(call, fence.resource())));
        }
        return conditions;
    }
}
