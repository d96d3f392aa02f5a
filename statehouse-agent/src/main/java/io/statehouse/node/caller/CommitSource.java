package io.statehouse.node.caller;

import io.statehouse.node.reserved.ReservedAgents;

/**
 * The source of a transaction's operations, which determines the {@link ReservedAgents reserved agents} that it may
 * change.
 */
public enum CommitSource {
    /** The client named the keys: a commit, a staged transaction, a revert, an import, or the MCP tool {@code remember}. */
    CLIENT,
    /** A merge copies what was written on a timeline, where the same rules applied. */
    MERGE,
    /** A method of the agent layer computed the operations from its own rules. */
    METHOD;

    /** The label under which a commit names the agent method that made it. */
    public static final String METHOD_LABEL = "statehouse.method";
}
