package io.statehouse.node.reserved;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.TimelineId;
import java.util.Set;

/**
 * The agents whose keys all timelines of a namespace share: what they hold stands for the world outside, which has no branches.
 *
 * <p>They are those of main. So an effect that was done on one timeline is done on each, and a lease, an approval or a budget cannot be used once
 * for every timeline.
 */
public final class SharedAgents {
    /** What has become of the effects of tools. */
    public static final String TOOLS = "@tools";

    /** Whose claims on effects are alive. */
    public static final String TOOL_CLAIMS = "@tool-claims";

    /** What is reserved and spent of budgets. */
    public static final String SPENDING = "@spending";

    /** The limits of budgets. */
    public static final String BUDGETS = "@budgets";

    /** All of them. {@code statehousectl} has the same list. */
    public static final Set<String> IDS = Set.of(
            LeaseKeys.AGENT,
            TOOLS,
            TOOL_CLAIMS,
            StoredApproval.REQUESTS,
            StoredApproval.DECISIONS,
            BUDGETS,
            SPENDING,
            // Tool effects by the names of older callers.
            "@executions",
            "@idempotency",
            "@idempotency-keys");

    private SharedAgents() {}

    /** The agent whose keys a call on a timeline means. */
    public static Agent agent(TimelineId timeline, String namespace, String id) {
        return new Agent(IDS.contains(id) ? TimelineId.MAIN : timeline, namespace, id);
    }
}
