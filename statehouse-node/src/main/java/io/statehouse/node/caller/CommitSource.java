package io.statehouse.node.caller;

import io.statehouse.node.reserved.ReservedAgents;

/** Who chose the operations of a transaction. This decides which {@link ReservedAgents reserved agents} it may change. */
public enum CommitSource {
    /** The client named the keys: a commit, a staged transaction, a revert, an import, or the MCP tool {@code remember}. */
    CLIENT,
    /** A merge copies what was written on a timeline, where the same rules applied. */
    MERGE,
    /** A method of the agent layer computed the operations from its own rules. */
    METHOD
}
