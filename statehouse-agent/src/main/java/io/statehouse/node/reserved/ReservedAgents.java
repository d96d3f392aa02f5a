package io.statehouse.node.reserved;

import io.statehouse.node.caller.CommitSource;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import java.util.Set;

/**
 * The agents that hold the state of the agent layer, and which changes to them need the operator role.
 *
 * <p>Other ids that begin with {@code @}, such as a user's handle, carry no guarantee and are ordinary agents.
 */
public final class ReservedAgents {
    /** These constrain writers, so not even a method changes them on a writer's behalf. */
    private static final Set<String> OPERATOR_ONLY =
            Set.of(ReservedKeys.DECISIONS, ReservedKeys.BUDGETS, ReservedKeys.HOLDS);

    private ReservedAgents() {}

    /** Returns whether the agent layer keeps state under this agent id. */
    public static boolean contains(String agentId) {
        return agentId.startsWith("@")
                && (ReservedKeys.SHARED_AGENTS.contains(agentId)
                        || ReservedKeys.TIMELINE_AGENTS.contains(agentId)
                        || agentId.startsWith(ReservedKeys.SESSION)
                        || agentId.startsWith(ReservedKeys.GUILD));
    }

    /** Returns whether an operation of a transaction with these conditions needs the operator role. */
    public static boolean needsOperator(KeyOperation operation, List<CommitCondition> conditions, CommitSource source) {
        String agentId = operation.key().agent().id();
        boolean isProtected = switch (source) {
            case CLIENT -> contains(agentId);
            case MERGE -> ReservedKeys.SHARED_AGENTS.contains(agentId);
            case METHOD -> OPERATOR_ONLY.contains(agentId);
        };
        return isProtected && !usesApproval(operation, conditions);
    }

    /** Without the condition, a second delete would succeed too and would move the recorded time of use. */
    private static boolean usesApproval(KeyOperation operation, List<CommitCondition> conditions) {
        return operation instanceof KeyOperation.Delete delete
                && StoredApproval.idOfGrant(delete.key()) != null
                && conditions.contains(new CommitCondition.Exists(delete.key()));
    }
}
