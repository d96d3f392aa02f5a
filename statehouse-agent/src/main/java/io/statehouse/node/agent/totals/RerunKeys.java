package io.statehouse.node.agent.totals;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;

/** The keys of rerun reports. A case is a key of its session, and is listed among the index entries that erasure removes. */
public final class RerunKeys {
    /** In {@code @run-review}, followed by a report's position: its header. */
    public static final String HEADER = "reruns/";

    /** In a session's agent, followed by a report's position and a number: a case. */
    public static final String CASE = "rerun/";

    private RerunKeys() {}

    /** Returns the index entry that holds the session id of a case. */
    public static Key entry(Agent review, String caseName) {
        return review.key(IndexedRun.PREFIX + caseName);
    }
}
