package io.statehouse.node.erasure;

import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;

/** Decides which keys erasure must keep because they guard side effects. The search and the plan must agree on this. */
final class ProtectedKeys {
    private ProtectedKeys() {}

    /** Returns whether the names and current versions of an agent's keys stay. An erased approval grants nothing, so it can go. */
    static boolean areIn(String agentId) {
        return SharedAgents.IDS.contains(agentId)
                && !agentId.equals(StoredApproval.REQUESTS)
                && !agentId.equals(StoredApproval.DECISIONS);
    }

    /** Returns whether a version is the current one of a protected key. Other timelines only record that such a key has expired. */
    static boolean isCurrent(StateView view, Key key, long version) {
        StoredEntry current =
                areIn(key.agent().id()) && key.agent().timeline().equals(TimelineId.MAIN) ? view.find(key) : null;
        return current != null && current.version() == version;
    }
}
