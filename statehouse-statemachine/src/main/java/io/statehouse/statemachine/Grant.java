package io.statehouse.statemachine;

/**
 * A role in a namespace.
 *
 * @param namespace a namespace name, or {@link #EVERYWHERE} for all namespaces
 */
public record Grant(Role role, String namespace) {
    /** Matches all namespaces, including those created later. */
    public static final String EVERYWHERE = "*";

    /** Returns whether this grant gives at least the requested role in a namespace. */
    public boolean covers(Role requested, String where) {
        return role.includes(requested) && (namespace.equals(EVERYWHERE) || namespace.equals(where));
    }
}
