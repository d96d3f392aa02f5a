package io.statehouse.node.agent.run;

import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunLifecycleContract.AwaitedCall;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes a run wait for guarded calls for which it has no pause.
 *
 * <p>A thread without the run's context calls a guarded function, which pauses as a run of its own. The exception then ends
 * the attempt that started the thread, and that run must become ready when the call can continue. A parallel
 * call of the same step can also have removed a pause that the worker was given.
 */
final class AwaitedCalls {
    static final int CALLS_MAX = 16;

    private static final String PREFIX = "awaited/";

    private AwaitedCalls() {}

    /** Replaces the calls that a run awaits. The caller saves the run. */
    static void replace(RunTable table, StoredRun run, List<AwaitedCall> reported) {
        Set<String> known = table.views()
                .pausesOf(run)
                .filter(open -> !open.pause().id().startsWith(PREFIX))
                .map(open -> open.pause().ref())
                .collect(Collectors.toSet());
        List<AwaitedCall> calls =
                reported.stream().filter(call -> !known.contains(call.id())).toList();
        Set<String> kept = calls.stream().map(call -> pauseId(run, call)).collect(Collectors.toSet());
        table.views()
                .pausesOf(run)
                .map(open -> open.pause().id())
                .filter(id -> id.startsWith(PREFIX) && !kept.contains(id))
                .forEach(id -> Pauses.remove(table.change(), id));
        for (AwaitedCall call : calls) {
            switch (call.kind()) {
                case APPROVAL -> pause(table, run, call, PauseKind.APPROVAL);
                case OUTCOME_UNKNOWN -> pause(table, run, call, PauseKind.TOOL);
                case HOLD -> {
                    // A restore holds the other session, so this run would find no hold and be ready at once.
                    if (!call.id().equals(RunControlContract.RESTORE_SCOPE)) {
                        run.markHeldBy(call.id());
                    }
                }
            }
        }
    }

    private static void pause(RunTable table, StoredRun run, AwaitedCall call, PauseKind kind) {
        Pauses.put(table.change(), new NewPause(pauseId(run, call), run.agent(), kind, call.id()), run.id(), null);
    }

    private static String pauseId(StoredRun run, AwaitedCall call) {
        return PREFIX + run.hash() + "/" + EventKeys.hash(call.id());
    }
}
