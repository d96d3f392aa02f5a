package io.statehouse.node.reserved;

import io.statehouse.proto.agent.ReservedKeys;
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
    public static final String TOOLS = ReservedKeys.TOOLS;

    /** Whose claims on effects are alive. */
    public static final String TOOL_CLAIMS = ReservedKeys.TOOL_CLAIMS;

    /** What is reserved and spent of budgets. */
    public static final String SPENDING = ReservedKeys.SPENDING;

    /** The limits of budgets. */
    public static final String BUDGETS = ReservedKeys.BUDGETS;

    public static final Set<String> IDS = ReservedKeys.SHARED_AGENTS;

    private SharedAgents() {}

    /** The agent whose keys a call on a timeline means. */
    public static Agent agent(TimelineId timeline, String namespace, String id) {
        return new Agent(IDS.contains(id) ? TimelineId.MAIN : timeline, namespace, id);
    }
}
