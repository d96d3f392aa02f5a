package io.statehouse.node.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.event.CommittedTransaction;
import java.util.function.Predicate;

/** Visits the whole commits that wrote to an agent, on all timelines and below the retention floor. */
final class AgentCommits {
    private AgentCommits() {}

    /** Stops when the visitor returns false. */
    static void forEach(
            StateMachine machine, String namespace, String agentId, Predicate<CommittedTransaction> visitor) {
        int lastTimeline = machine.lastTimeline();
        for (int timeline = 0; timeline <= lastTimeline; timeline++) {
            Agent agent = new Agent(new TimelineId(timeline), namespace, agentId);
            CommittedTransaction commit = machine.journal().next(agent, CommitTs.ZERO);
            while (commit != null) {
                if (!visitor.test(commit)) {
                    return;
                }
                commit = machine.journal().next(agent, commit.commitTs());
            }
        }
    }
}
