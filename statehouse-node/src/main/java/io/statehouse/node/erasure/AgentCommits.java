package io.statehouse.node.erasure;

import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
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

    /** Returns whether retention has removed the value of an event, and no erasure has covered it since. */
    static boolean hasOnlyCommitment(StateMachine machine, CommittedTransaction commit, KeyEvent event) {
        if (!(event instanceof KeyEvent.EntryErased removed && removed.wasPut())) {
            return false;
        }
        JournalRecord record = machine.journal().record(commit.commitTs());
        int position = record.commit().events().indexOf(event);
        return position >= 0 && record.hasCommitment(position);
    }

    /** Returns whether a commit wrote to exactly one session. An import or an expiry may write to several. */
    static boolean isOfOneSession(CommittedTransaction commit) {
        return commit.events().stream()
                        .map(event -> event.key().agent())
                        .filter(LayerKeys::isOfSession)
                        .distinct()
                        .count()
                == 1;
    }
}
