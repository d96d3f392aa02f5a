package io.statehouse.client;

import io.statehouse.proto.text.GrantText;
import java.util.List;

/**
 * A role granted in a namespace.
 *
 * @param role one of {@link #ROLES}, although a newer server may report others
 * @param namespace the namespace, or {@code *} for all namespaces
 * @param tools the tools to which an approver's decisions and settlements are limited, or empty for all tools
 */
public record TokenGrant(String role, String namespace, List<String> tools) {
    /** The roles. Each includes the permissions of those before it, except that an approver is not a writer. */
    public static final List<String> ROLES = GrantText.ROLES;

    /** Copies the list of tools. */
    public TokenGrant {
        tools = List.copyOf(tools);
    }

    /**
     * Creates a grant that is not limited to named tools.
     *
     * @param role one of {@link #ROLES}
     * @param namespace the namespace, or {@code *} for all namespaces
     */
    public TokenGrant(String role, String namespace) {
        this(role, namespace, List.of());
    }

    /**
     * Parses a grant.
     *
     * @param text the grant, as {@code ROLE:NAMESPACE} or {@code approver(TOOL,TOOL):NAMESPACE}
     * @return the grant
     * @throws IllegalArgumentException if the text is malformed or the role is unknown
     */
    public static TokenGrant parse(String text) {
        GrantText grant = GrantText.parse(text);
        return new TokenGrant(grant.role(), grant.namespace(), grant.tools());
    }

    @Override
    public String toString() {
        return new GrantText(role, namespace, tools).toString();
    }
}
