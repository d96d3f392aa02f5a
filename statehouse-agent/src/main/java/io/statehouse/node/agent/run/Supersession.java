package io.statehouse.node.agent.run;

import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.proto.agent.RunLifecycleContract.OnMessage;
import io.statehouse.proto.agent.RunLifecycleContract.PausedCall;
import io.statehouse.proto.agent.RunLifecycleContract.RunAcquisition;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunSpec;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies a new message to the runs that no worker is executing: it supersedes them, or they refuse it. */
final class Supersession {
    /** The most runs that one commit supersedes. The next message supersedes the rest. */
    private static final int SUPERSEDED_MAX = 32;

    private final RunTable table;
    private final PauseSweep sweep;
    private final RunSpec spec;
    private final RunCandidates candidates;

    Supersession(RunTable table, PauseSweep sweep, RunSpec spec, RunCandidates candidates) {
        this.table = table;
        this.sweep = sweep;
        this.spec = spec;
        this.candidates = candidates;
    }

    /** Returns the verdict for a message that must not interrupt a pause, or null if the message may start a run. */
    @Nullable
    RunAcquisition refusal() {
        if (spec.onMessage() != OnMessage.REFUSE) {
            return null;
        }
        RunViews views = table.views();
        StoredRun paused = table.unfinished().stream()
                .filter(run -> run.status() == RunStatus.PAUSED && !run.isQueued())
                .filter(run -> !run.isHandedBack()
                        || views.status(run) == RunStatus.PAUSED
                        || views.pausesOf(run).findAny().isPresent())
                .max(Comparator.comparingLong(StoredRun::order))
                .orElse(null);
        Stream<Pauses.Open> pauses = paused == null
                ? views.pauses().stream().filter(open -> RunSelection.of(spec).containsRunless(table.change(), open))
                : views.pausesOf(paused);
        PausedCall pause = pauses.min(Comparator.comparing(views::isReady))
                .map(views::describe)
                .orElse(null);
        RunInfo run = paused == null ? null : views.describe(paused, views.status(paused));
        return run == null && pause == null ? null : Acquisitions.paused(run, pause);
    }

    void supersede(String id) {
        if (!StoredRun.isBackground(id)) {
            supersede(RunSelection.of(spec), 0);
        }
    }

    /** @param order the place in the queue from which runs stay queued */
    void supersede(RunSelection scope, long order) {
        List<StoredRun> superseded = table.unfinished().stream()
                .filter(run -> scope.contains(run) && !candidates.isRunningHere(run))
                .filter(run -> !run.isQueued() || run.order() < order)
                .filter(run -> table.views().status(run) != RunStatus.RUNNING)
                .sorted(Comparator.comparingLong(StoredRun::order))
                .limit(SUPERSEDED_MAX)
                .toList();
        for (StoredRun run : superseded) {
            if (run.status() == RunStatus.RUNNING) {
                // Its worker may be alive, and may pause a call until this commit fences it.
                sweep.repeatAfterCommit();
            }
            table.supersede(run);
        }
        table.failed().stream().filter(scope::contains).forEach(table::retire);
        table.cancelled().stream().filter(scope::contains).forEach(table::retire);
        sweep.removeStale(table, scope, PauseSweep.SUPERSEDED);
    }
}
