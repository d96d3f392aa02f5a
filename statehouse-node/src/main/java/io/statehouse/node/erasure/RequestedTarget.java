package io.statehouse.node.erasure;

import io.statehouse.statemachine.command.ErasureTarget;

/** Data that a caller wants erased. Objects of the agent layer span several keys, which {@link ErasurePlan} finds. */
public sealed interface RequestedTarget {
    /** Keys that the core can erase as they are. */
    record Keys(ErasureTarget target) implements RequestedTarget {}

    /** An event session, with its tool results, approvals and pauses. */
    record Session(String id) implements RequestedTarget {}

    /** The entries that the commits of the other targets wrote to an agent. */
    record Index(String agentId) implements RequestedTarget {}

    /** The result of a tool call. */
    record ToolCall(String key) implements RequestedTarget {}

    /** An approval request with its decision. */
    record Approval(String id) implements RequestedTarget {}
}
