package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Turns;
import io.statehouse.proto.agent.LeaseContract;
import java.util.List;
import java.util.function.Supplier;

/** Queues this node's commits that start, acquire or end a run of the same session, which would otherwise conflict. */
public final class RunCommits {
    private final Turns turns = new Turns("other runs of the same session");

    <T> T inTurn(MethodCall call, String sessionId, Supplier<T> commit) {
        return turns.inTurn(
                List.of(call.namespace() + "/" + sessionId), call.endOfWait(LeaseContract.DURATION_MAX_MS), commit);
    }
}
