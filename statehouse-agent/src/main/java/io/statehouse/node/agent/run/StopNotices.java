package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.AwaitStops;
import io.statehouse.proto.agent.RunControlContract.StoppedAttempts;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tells workers that their attempts were stopped, and implements {@code runs.await_stops}.
 *
 * <p>A notice is a key next to the worker's lease. It lasts until the worker releases the run, and the next turn waits for that.
 */
public final class StopNotices {
    /** Keeps an attempt that never ends from blocking its conversation. */
    private static final long TTL_MILLIS = 60_000;

    private static final int PER_WORKER_MAX = 1_000;

    private StopNotices() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(Method.of(RunControlContract.AWAIT_STOPS, StopNotices::await));
    }

    static Key key(Keyspace call, StoredRun run) {
        return call.agent(ReservedKeys.WORKERS).key(prefix(run.worker()) + EventKeys.hash(run.invocation()));
    }

    /** Adds the notice for a running run that is being cancelled. Only a stop is reported to its worker. */
    static void post(SessionChange change, StoredRun run) {
        DocumentBuilder notice = DocumentBuilder.empty().with("stopped", run.isStopped() ? run.invocation() : null);
        change.write(new KeyOperation.Put(key(change.call(), run), notice.toJson(), TTL_MILLIS));
    }

    private static String prefix(String worker) {
        return EventKeys.hash(worker) + "/stop/";
    }

    private static StoppedAttempts await(MethodCall call, AwaitStops request) {
        Set<String> known = Set.copyOf(Defaults.orEmpty(request.known()));
        var wait = new LongPoll(call, request.waitMs());
        List<String> stopped;
        do {
            stopped = call.query(ReadPoint.HERE, view -> stopped(call, view, request.worker()));
        } while (known.containsAll(stopped) && wait.awaitChange());
        return new StoppedAttempts(stopped);
    }

    private static List<String> stopped(Keyspace call, StateView view, String worker) {
        return Keys.entries(view, call.agent(ReservedKeys.WORKERS), prefix(worker), PER_WORKER_MAX).stream()
                .map(notice ->
                        Objects.requireNonNull(Keys.document(notice.entry())).optionalText("stopped"))
                .filter(Objects::nonNull)
                .toList();
    }
}
