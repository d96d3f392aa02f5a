package io.statehouse.client;

import io.statehouse.proto.v1.ErasureTarget.Kind;

/** Data to erase, within one namespace. All targets but a {@linkplain TextMatch#target() single version} cover every timeline. */
public final class ErasureTarget {
    private final io.statehouse.proto.v1.ErasureTarget wire;

    ErasureTarget(io.statehouse.proto.v1.ErasureTarget.Builder wire) {
        this.wire = wire.build();
    }

    static io.statehouse.proto.v1.ErasureTarget.Builder of(Kind kind, String agentId, String name) {
        return io.statehouse.proto.v1.ErasureTarget.newBuilder()
                .setKind(kind)
                .setAgentId(agentId)
                .setName(name);
    }

    /** {@return everything in the namespace, including the records that keep tools from running again} */
    public static ErasureTarget wholeNamespace() {
        return new ErasureTarget(of(Kind.NAMESPACE, "", ""));
    }

    /**
     * {@return all keys of an agent}
     *
     * @param agentId the agent
     */
    public static ErasureTarget agent(String agentId) {
        return new ErasureTarget(of(Kind.AGENT, agentId, ""));
    }

    /**
     * {@return an agent's keys with a prefix}
     *
     * @param agentId the agent
     * @param prefix the prefix; not empty
     */
    public static ErasureTarget prefix(String agentId, String prefix) {
        return new ErasureTarget(of(Kind.PREFIX, agentId, prefix));
    }

    /**
     * {@return all versions of a key}
     *
     * @param agentId the agent
     * @param key the key
     */
    public static ErasureTarget key(String agentId, String key) {
        return new ErasureTarget(of(Kind.KEY, agentId, key));
    }

    /**
     * {@return all versions of a key except its current one on main}
     *
     * @param agentId the agent
     * @param key the key
     */
    public static ErasureTarget past(String agentId, String key) {
        return new ErasureTarget(of(Kind.PAST, agentId, key));
    }

    /**
     * {@return an event session, with its tool results, approvals and pauses}
     *
     * @param sessionId the session
     */
    public static ErasureTarget session(String sessionId) {
        return new ErasureTarget(of(Kind.SESSION, "", sessionId));
    }

    /**
     * {@return the result, key and holder of a tool call; the hash of the key stays, so the tool does not run again}
     *
     * @param key the idempotency key of the call
     */
    public static ErasureTarget toolCall(String key) {
        return new ErasureTarget(of(Kind.TOOL_CALL, "", key));
    }

    /**
     * {@return an approval request, with its arguments and its decision}
     *
     * @param approvalId the approval
     */
    public static ErasureTarget approval(String approvalId) {
        return new ErasureTarget(of(Kind.APPROVAL, "", approvalId));
    }

    /**
     * {@return the entries of an index that were written in the same commits as the erasure's agent and key targets}
     * Each key of the index must belong to only one conversation.
     *
     * @param agentId the agent that holds the index
     */
    public static ErasureTarget index(String agentId) {
        return new ErasureTarget(of(Kind.INDEX, agentId, ""));
    }

    /**
     * {@return a label's budgets, spending, totals and lifted hold, but not its sessions} Requires an erasure with names.
     * {@link ErasureClient#eraseLabel} erases both.
     *
     * @param label the label, as {@code NAME=VALUE}
     */
    public static ErasureTarget label(String label) {
        return new ErasureTarget(of(Kind.LABEL, "", label));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ErasureTarget target && wire.equals(target.wire);
    }

    @Override
    public int hashCode() {
        return wire.hashCode();
    }

    io.statehouse.proto.v1.ErasureTarget wire() {
        return wire;
    }
}
