package io.statehouse.statemachine;

import java.util.List;

/**
 * A role in a namespace.
 *
 * @param namespace a namespace name, or {@link #EVERYWHERE} for all namespaces
 * @param tools the tools to which an approver is limited; empty for all
 */
public record Grant(Role role, String namespace, List<String> tools) {
    /** Matches all namespaces, including those created later. */
    public static final String EVERYWHERE = "*";

    public Grant {
        tools = List.copyOf(tools);
    }

    public Grant(Role role, String namespace) {
        this(role, namespace, List.of());
    }

    /** Returns whether this grant allows deciding on calls of the tool in a namespace. */
    public boolean approves(String tool, String where) {
        return covers(Role.APPROVER, where) && (tools.isEmpty() || tools.contains(tool));
    }

    /** Returns whether this grant gives at least the requested role in a namespace. */
    public boolean covers(Role requested, String where) {
        return role.includes(requested) && (namespace.equals(EVERYWHERE) || namespace.equals(where));
    }
}
