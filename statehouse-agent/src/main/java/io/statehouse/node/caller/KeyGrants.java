package io.statehouse.node.caller;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import java.util.HashSet;
import java.util.Set;

/** Authorizes the keys of one transaction, checking each namespace only once. */
public final class KeyGrants {
    private final AccessPolicy policy;
    private final CallContext caller;
    private final Role role;
    private final TxnId id;

    /** Avoids a hash set in the common case of a single namespace, since this runs for every commit. */
    private Set<String> granted = Set.of();

    public KeyGrants(AccessPolicy policy, CallContext caller, Role role, TxnId id) {
        this.policy = policy;
        this.caller = caller;
        this.role = role;
        this.id = id;
    }

    public void require(Key key) {
        String namespace = key.agent().namespace();
        if (granted.contains(namespace)) {
            return;
        }
        policy.require(caller, role, namespace, new AccessPolicy.About(id, key));
        if (granted.isEmpty()) {
            granted = Set.of(namespace);
            return;
        }
        if (granted.size() == 1) {
            granted = new HashSet<>(granted);
        }
        granted.add(namespace);
    }
}
