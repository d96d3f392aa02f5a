package io.statehouse.cli.transfer;

import io.statehouse.client.StateKey;
import java.util.Set;

/** The keys that an import leaves out: what they hold would not mean there what it meant where it was exported. */
public final class ForeignKeys {
    /** All timelines share the keys of these agents, so a write to one of them is a write to main. */
    public static final Set<String> SHARED_AGENTS = Set.of(
            "@leases",
            "@tools",
            "@tool-claims",
            "@approvals",
            "@decisions",
            "@budgets",
            "@spending",
            "@executions",
            "@idempotency",
            "@idempotency-keys");

    private ForeignKeys() {}

    static boolean isLeftOut(StateKey key, boolean isOntoTimeline) {
        return isNumberOfCommit(key)
                || isOfSessionIndex(key)
                || (isOntoTimeline && SHARED_AGENTS.contains(key.agentId()));
    }

    /**
     * The target builds its own index from the list of sessions. The exported one covers that list up to a number, and would hide new
     * sessions where the imported list is shorter, as after retention.
     */
    private static boolean isOfSessionIndex(StateKey key) {
        return key.agentId().equals("@event-sessions")
                && !key.key().equals("all")
                && !key.key().startsWith("all/");
    }

    /** Commits are numbered anew: a checkpoint of a guild, or up to where a timeline was merged, would name another one. */
    private static boolean isNumberOfCommit(StateKey key) {
        return key.agentId().equals("@timeline")
                || (key.agentId().startsWith("@guild:") && key.key().startsWith("checkpoint/"));
    }
}
