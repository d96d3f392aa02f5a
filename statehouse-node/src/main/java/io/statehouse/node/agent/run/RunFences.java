package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.RunLifecycleContract.RunFence;
import java.util.Map;

/** Checks that an attempt still owns its run. */
public final class RunFences {
    private RunFences() {}

    /** Returns the run and makes the change conditional on its record, or throws if the attempt does not own it. */
    public static StoredRun require(SessionChange change, RunFence fence) {
        StoredRun run = StoredRun.find(change.view(), change.keys(), fence.id());
        if (run == null) {
            throw MethodCall.ruleBroken(
                    "session " + change.sessionId() + " has no run " + fence.id() + "; nothing was applied",
                    "run_missing");
        }
        if (!run.isOwnedBy(fence.invocation())) {
            throw lost(fence.id());
        }
        change.watch(change.keys().run(run.hash()));
        return run;
    }

    static ServiceException lost(String id) {
        return new ServiceException(
                ErrorKind.FENCED,
                "run " + id + " was lost: it has ended or another worker has acquired it; nothing was applied",
                Map.of("reason", "run_lost", "resource", id));
    }
}
