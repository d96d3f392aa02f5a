package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.RestoredSession;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.SessionDecision;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.CallsInFlight;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.CancelRun;
import io.statehouse.proto.agent.RunControlContract.CancelledRun;
import io.statehouse.proto.agent.RunControlContract.ReleaseRestored;
import io.statehouse.proto.agent.RunControlContract.ReleasedRestored;
import io.statehouse.proto.agent.RunControlContract.RetryRun;
import io.statehouse.proto.agent.RunControlContract.StopRuns;
import io.statehouse.proto.agent.RunControlContract.StoppedRuns;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Cancels, stops, retries and releases runs on behalf of someone who does not own them. */
public final class RunControl {
    private final RunCommits commits;

    public RunControl(RunCommits commits) {
        this.commits = commits;
    }

    public Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(RunControlContract.CANCEL, this::cancel),
                Method.of(RunControlContract.STOP, this::stop),
                Method.of(RunControlContract.RETRY, this::retry),
                Method.of(RunControlContract.RELEASE_RESTORED, RunControl::releaseRestored));
    }

    /** Every claim is conditional on the version of its run's record, so none can follow this commit. */
    private CancelledRun cancel(MethodCall call, CancelRun request) {
        String sessionId = request.sessionId();
        DocumentBuilder note = StopNotes.of(call, request.by(), request.reason());
        var sweep = new PauseSweep(call, sessionId);
        RunInfo info = change(call, sessionId, request.id(), (table, run) -> {
            if (run.isUnfinished() || run.status() == RunStatus.FAILED) {
                run.setCancellation(note);
                table.cancel(run);
                sweep.removeStale(table, null, "");
            }
        });
        if (info.status() != RunStatus.CANCELLED) {
            return new CancelledRun(info, null, List.of());
        }
        // The owner may have requested an approval between the decision and its commit.
        sweep.removeAllStale();
        // The record of a cancelled run is never written again.
        Key key = EventKeys.of(call, sessionId).run(EventKeys.hash(request.id()));
        CommitTs at = call.read(view -> require(view.find(key), request.id()).commitTs());
        return new CancelledRun(info, at.value(), CallsInFlight.ofRun(call, at, sessionId, request.id()));
    }

    private StoppedRuns stop(MethodCall call, StopRuns request) {
        DocumentBuilder note = StopNotes.of(call, request.by(), request.reason());
        List<RunInfo> some = stopSome(call, request.sessionId(), note);
        List<RunInfo> all = new ArrayList<>(some);
        while (some.size() == RunTable.STOPPED_MAX) {
            some = stopSome(call.withNewId(), request.sessionId(), note);
            all.addAll(some);
        }
        new PauseSweep(call, request.sessionId()).removeAllStale();
        return new StoppedRuns(all);
    }

    /** A retry reports the runs of its first commit, and spares those that have begun since. */
    private List<RunInfo> stopSome(MethodCall call, String sessionId, DocumentBuilder note) {
        var decision = new SessionDecision(call, sessionId, null);
        Function<SessionChange, List<RunInfo>> decide = change -> {
            var table = new RunTable(change);
            return table.stop(table.unfinished().stream(), note).stream()
                    .map(run -> describe(table, run.id()))
                    .toList();
        };
        return commits.inTurn(
                        call,
                        sessionId,
                        () -> decision.commit(
                                decide,
                                (done, present) -> RunListing.endedAt(call, present, sessionId, done.commitTs())))
                .answer();
    }

    private RunInfo retry(MethodCall call, RetryRun request) {
        return change(call, request.sessionId(), request.id(), (table, run) -> {
            RunStatus status = table.views().status(run);
            switch (status) {
                case READY -> {}
                case PARKED, ABANDONED, FAILED -> {
                    if (!table.isContinuable(run)) {
                        throw notRetryable(run, "failed before a later message; send its input again");
                    }
                    table.retry(run);
                }
                case RUNNING, PAUSED, COMPLETED, SUPERSEDED, CANCELLED ->
                    throw notRetryable(
                            run, "is " + status.word() + "; only a parked, abandoned or failed run can be retried");
            }
        });
    }

    private static ReleasedRestored releaseRestored(MethodCall call, ReleaseRestored request) {
        Key document = EventKeys.of(call, request.sessionId()).session();
        return call.commit(
                view -> {
                    var session = new RestoredSession(call, view, request.sessionId());
                    return session.awaitsRelease()
                            ? MethodCall.propose(
                                    session.release(), List.of(Keys.unchanged(document, view.find(document))))
                            : MethodCall.answer(new ReleasedRestored(false));
                },
                done -> new ReleasedRestored(true));
    }

    private static ServiceException notRetryable(StoredRun run, String why) {
        return MethodCall.ruleBroken("run " + run.id() + " " + why, "not_retryable");
    }

    private RunInfo change(MethodCall call, String sessionId, String id, BiConsumer<RunTable, StoredRun> decide) {
        var decision = new SessionDecision(call, sessionId, null);
        Function<SessionChange, RunInfo> decided = change -> {
            var table = new RunTable(change);
            decide.accept(table, require(table.find(id), id));
            return describe(table, id);
        };
        return commits.inTurn(
                        call,
                        sessionId,
                        () -> decision.commit(
                                decided,
                                (done, present) ->
                                        describe(new RunTable(new SessionChange(call, present, sessionId)), id)))
                .answer();
    }

    private static RunInfo describe(RunTable table, String id) {
        StoredRun run = require(table.find(id), id);
        return table.views().describe(run, table.views().status(run));
    }

    private static <T> T require(@Nullable T found, String id) {
        if (found == null) {
            throw MethodCall.notFound("run", id);
        }
        return found;
    }
}
