package io.statehouse.node.agent.method;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.statemachine.Role;
import org.jspecify.annotations.Nullable;

/** The access checks that depend on a method's parameters or on stored state. */
public record CallerRights(AccessPolicy policy, CallContext caller, String namespace) {
    public boolean has(Role role) {
        return policy.permits(caller, role, namespace);
    }

    public void require(Role role) {
        policy.require(caller, role, namespace);
    }

    /** Throws unless the caller may decide on calls of the tool. */
    public void requireApprover(String tool) {
        policy.requireApprover(caller, namespace, tool);
    }

    /** Returns the name to record: a verified person's own, else the given one, else the token's. Empty if there is none. */
    public String author(String field, @Nullable String given) {
        if (given == null || caller.authority().person() != null) {
            return caller.authority().name();
        }
        policy.requireUnreserved(caller, field, given);
        return given;
    }
}
