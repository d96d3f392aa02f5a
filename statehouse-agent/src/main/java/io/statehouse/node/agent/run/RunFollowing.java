package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.RunSteps;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.FollowRun;
import io.statehouse.proto.agent.RunControlContract.RunProgress;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import java.util.List;
import java.util.Map;

/** Implements {@code runs.follow}. */
public final class RunFollowing {
    private static final int LIMIT_DEFAULT = 200;

    private RunFollowing() {}

    private record Round(RunProgress progress, boolean hasNews) {}

    public static Map<String, Method> all() {
        return Map.ofEntries(Method.of(RunControlContract.FOLLOW, RunFollowing::follow));
    }

    private static RunProgress follow(MethodCall call, FollowRun request) {
        var wait = new LongPoll(call, request.waitMs());
        Round round = read(call, request, Defaults.or(request.after(), 0));
        while (!round.hasNews && wait.awaitChange()) {
            round = read(call, request, round.progress.after());
        }
        return round.progress;
    }

    private static Round read(MethodCall call, FollowRun request, long after) {
        String sessionId = request.sessionId();
        return call.query(ReadPoint.HERE, view -> {
            StoredRun run = DeliveredAnswer.findRun(view, EventKeys.of(call, sessionId), request.id());
            if (run == null && request.status() != null) {
                // The caller has seen the run, so its session was deleted.
                throw MethodCall.notFound("run", request.id());
            }
            if (run == null) {
                return new Round(new RunProgress(null, List.of(), after, false, null), false);
            }
            var views = new RunViews(call, view, sessionId);
            var steps = new RunSteps(call, view, sessionId, run);
            RunStatus status = views.status(run);
            RunSteps.Page page = steps.after(after, Defaults.limit(request.limit(), LIMIT_DEFAULT));
            boolean isDone = !run.isUnfinished() && !page.hasMore();
            EventInfo result = isDone && status == RunStatus.COMPLETED ? steps.result() : null;
            return new Round(
                    new RunProgress(views.describe(run, status), page.events(), page.after(), isDone, result),
                    isDone
                            || page.hasMore()
                            || !page.events().isEmpty()
                            || (request.status() != null && status != request.status()));
        });
    }
}
