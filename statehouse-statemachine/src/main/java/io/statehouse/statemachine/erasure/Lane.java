package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * The history of one agent, or of the whole namespace, on one timeline. An erasure processes each lane in commit order.
 *
 * @param agent has an empty id for the whole namespace
 */
record Lane(Agent agent) {
    static Lane of(ErasureScope scope, int timeline, String agentId) {
        return new Lane(new Agent(new TimelineId(timeline), scope.namespace(), agentId));
    }

    /** Returns the table that lists the lane's commits under {@link #prefix}. */
    Table index() {
        return agent.id().isEmpty() ? Table.NAMESPACE_EVENTS : Table.AGENT_EVENTS;
    }

    byte[] prefix() {
        return agent.id().isEmpty() ? KeyCodec.ofNamespace(agent) : KeyCodec.ofAgent(agent);
    }

    /** Returns the index rows of the commits after one commit through another. */
    KeyRange commits(CommitTs after, CommitTs through) {
        return KeyRange.between(KeyCodec.ofListed(prefix(), after.next()), KeyCodec.ofListed(prefix(), through.next()));
    }

    /** Returns the positions of a commit's events that are in this lane and in the scope. */
    List<Integer> covered(CommittedTransaction commit, ErasureScope scope) {
        List<Integer> positions = new ArrayList<>();
        for (int position = 0; position < commit.events().size(); position++) {
            KeyEvent event = commit.events().get(position);
            Agent written = event.key().agent();
            boolean isInLane = written.timeline().equals(agent.timeline())
                    && !written.id().isEmpty()
                    && (agent.id().isEmpty() || agent.id().equals(written.id()));
            if (isInLane && scope.covers(event.key(), event.version())) {
                positions.add(position);
            }
        }
        return positions;
    }
}
