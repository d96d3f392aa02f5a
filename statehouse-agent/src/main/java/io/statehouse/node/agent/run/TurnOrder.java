package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.UnfinishedRuns;
import io.statehouse.proto.agent.RunLifecycleContract.OnMessage;
import io.statehouse.proto.agent.RunLifecycleContract.RunSpec;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.view.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether it is a message's turn in its session.
 *
 * <p>A queued run is stored as paused, so expiry, erasure, restores and released clients treat it like any waiting run. Its
 * record names the caller that waits for it. Once that caller has gone and its turn has come, it is ready for any worker.
 */
final class TurnOrder {
    /** How long a caller leaves an earlier run to the serving workers. The application may have none. */
    private static final long UNSERVED_MILLIS_MAX = 30_000;

    private final Keyspace call;
    private final StateView view;
    private final String sessionId;
    private final RunViews views;
    private final List<StoredRun> turns;

    TurnOrder(Keyspace call, StateView view, String sessionId, RunViews views) {
        this.call = call;
        this.view = view;
        this.sessionId = sessionId;
        this.views = views;
        this.turns = UnfinishedRuns.of(call, view, sessionId).stream()
                .filter(run -> !StoredRun.isBackground(run.id()))
                .sorted(Comparator.comparingLong(StoredRun::order))
                .toList();
    }

    long length() {
        return turns.stream().filter(StoredRun::isQueued).count();
    }

    /** Returns the unfinished run that a new message must not overtake. */
    Optional<StoredRun> ahead(RunSpec spec, String worker) {
        return in(RunSelection.of(spec))
                .filter(run -> spec.onMessage() == OnMessage.QUEUE || run.isQueued() || isLive(run, worker))
                .findFirst();
    }

    /** Returns the run that a live worker is executing. */
    Optional<StoredRun> running(RunSelection scope) {
        return in(scope).filter(run -> isLive(run, null)).findFirst();
    }

    /** Returns whether a run has begun and not ended, whether or not a worker has it. */
    boolean hasOpenTurn(RunSelection scope) {
        return in(scope).anyMatch(run -> !run.isQueued());
    }

    /** Returns the notice of a cancelled run whose worker is still finishing its calls. */
    Optional<Key> stopping(RunSelection scope) {
        EventKeys keys = EventKeys.of(call, sessionId);
        return RunTable.storedCancelled(view, keys)
                .filter(run -> scope.contains(run) && !StoredRun.isBackground(run.id()) && run.hasLease(call, view))
                .map(run -> StopNotices.key(call, run))
                .filter(key -> Keys.hasValue(view, key))
                .findFirst();
    }

    /**
     * Returns a key whose removal may give a queued run its turn, or nothing if it is its turn.
     *
     * @param worker the worker of the caller that waits for it, or null if there is none
     */
    Optional<Key> obstacle(StoredRun queued, @Nullable String worker) {
        RunSelection scope = RunSelection.ofQueued(queued);
        return in(scope)
                .filter(run -> !run.isQueued() || run.order() < queued.order())
                .filter(run -> queued.waitsForPauses() || isLive(run, worker) || willContinue(run, worker != null))
                .findFirst()
                .map(run -> UnfinishedRuns.indexKey(call, sessionId, run.hash()))
                .or(() -> stopping(scope));
    }

    private Stream<StoredRun> in(RunSelection scope) {
        return turns.stream().filter(scope::contains);
    }

    /** A worker that makes a request is alive, whatever the state of its lease. */
    private boolean isLive(StoredRun run, @Nullable String worker) {
        return run.status() == RunStatus.RUNNING
                && run.isOn(call)
                && (run.worker().equals(worker) || run.hasLease(call, view));
    }

    /** Returns whether a run needs only its turn or a worker. One that needs a person is superseded instead. */
    private boolean willContinue(StoredRun run, boolean hasDeadline) {
        if (run.isQueued() && (!hasDeadline || views.isAwaited(run))) {
            return true;
        }
        boolean needsWorker =
                run.isQueued() || views.status(run) == (run.isHandedBack() ? RunStatus.READY : RunStatus.ABANDONED);
        return needsWorker
                && !(hasDeadline && call.nowMillis(view) - views.stalledSinceMillis(run) > UNSERVED_MILLIS_MAX);
    }
}
