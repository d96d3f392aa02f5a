package io.statehouse.client;

import java.util.List;
import java.util.Locale;

/**
 * A role granted in a namespace.
 *
 * @param role one of {@link #ROLES}, although a newer server may report others
 * @param namespace the namespace, or {@code *} for all namespaces
 */
public record TokenGrant(String role, String namespace) {
    /** The roles, from least to most privileged. Each includes the permissions of those before it. */
    public static final List<String> ROLES = List.of("reader", "writer", "operator", "admin");

    /**
     * Parses a grant.
     *
     * @param text the grant, as {@code ROLE:NAMESPACE}
     * @return the grant
     * @throws IllegalArgumentException if the text is malformed or the role is unknown
     */
    public static TokenGrant parse(String text) {
        int colon = text.indexOf(':');
        String role = (colon < 0 ? text : text.substring(0, colon)).toLowerCase(Locale.ROOT);
        if (colon < 0 || colon == text.length() - 1 || !ROLES.contains(role)) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not ROLE:NAMESPACE; the roles are " + ROLES + ", and * means all namespaces");
        }
        return new TokenGrant(role, text.substring(colon + 1));
    }

    @Override
    public String toString() {
        return role + ":" + namespace;
    }
}
