package io.statehouse.node.reserved;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.TimelineId;
import java.util.Set;

/**
 * The agents whose keys all timelines of a namespace share, because they represent the outside world.
 *
 * <p>Their keys live on main. A side effect performed on one timeline therefore counts on all of them, and a lease, an
 * approval or a budget cannot be used once per timeline.
 */
public final class SharedAgents {
    /** Holds the outcomes of tool side effects. */
    public static final String TOOLS = ReservedKeys.TOOLS;

    /** Holds the live claims on side effects. */
    public static final String TOOL_CLAIMS = ReservedKeys.TOOL_CLAIMS;

    /** Holds the reserved and spent amounts of budgets. */
    public static final String SPENDING = ReservedKeys.SPENDING;

    /** The limits of budgets. */
    public static final String BUDGETS = ReservedKeys.BUDGETS;

    public static final Set<String> IDS = ReservedKeys.SHARED_AGENTS;

    private SharedAgents() {}

    /** Returns the agent that a call on the timeline addresses; a shared agent resolves to main. */
    public static Agent agent(TimelineId timeline, String namespace, String id) {
        return new Agent(IDS.contains(id) ? TimelineId.MAIN : timeline, namespace, id);
    }
}
