package io.statehouse.node.agent.run;

import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.proto.agent.RunLifecycleContract.RunSpec;
import io.statehouse.proto.agent.RunLifecycleContract.SupersedeScope;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a session that an invocation may continue or supersede.
 *
 * @param agent null for all agents
 */
record RunSelection(@Nullable String agent) {
    static RunSelection of(RunSpec spec) {
        return new RunSelection(spec.supersede() == SupersedeScope.SESSION ? null : spec.agent());
    }

    static RunSelection of(StoredRun run) {
        return new RunSelection(run.agent().isEmpty() ? null : run.agent());
    }

    static RunSelection ofQueued(StoredRun run) {
        return run.waitsForAllAgents() ? new RunSelection(null) : of(run);
    }

    boolean contains(StoredRun run) {
        return agent == null || run.agent().isEmpty() || agent.equals(run.agent());
    }

    /** Returns whether a pause has no run, and was made by this agent or by one of its subagents. */
    boolean containsRunless(SessionChange change, Pauses.Open open) {
        return open.run() == null
                && (agent == null
                        || agent.equals(open.pause().agent())
                        || agent.equals(RunEvents.outermostAgent(
                                change.view(), change.keys(), open.pause().id())));
    }
}
