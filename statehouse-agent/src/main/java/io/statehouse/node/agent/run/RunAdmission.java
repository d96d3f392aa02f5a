package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.proto.agent.RunLifecycleContract.AcquireMode;
import io.statehouse.proto.agent.RunLifecycleContract.AcquireVerdict;
import io.statehouse.proto.agent.RunLifecycleContract.OnMessage;
import io.statehouse.proto.agent.RunLifecycleContract.PausedCall;
import io.statehouse.proto.agent.RunLifecycleContract.RunAcquisition;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunSpec;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether an invocation starts a run, continues one or must wait, and makes that change. */
final class RunAdmission {
    /** The most runs that one commit supersedes. The next message supersedes the rest. */
    private static final int SUPERSEDED_MAX = 32;

    private final RunTable table;
    private final PauseSweep sweep;
    private final RunSpec spec;
    private final RunOwner owner;
    private final RunCandidates candidates;

    RunAdmission(RunTable table, PauseSweep sweep, RunSpec spec, RunOwner owner) {
        this.table = table;
        this.sweep = sweep;
        this.spec = spec;
        this.owner = owner;
        this.candidates = new RunCandidates(table, spec, owner);
        sweep.reset();
    }

    /** Throws INVALID_REQUEST or LIMIT_EXCEEDED for a description that no run can have. */
    static void validate(RunSpec spec, AcquireMode mode) {
        if (spec.agent() == null && mode != AcquireMode.RESUME) {
            throw Refusals.invalid("agent", "missing");
        }
        requireSmall("runContextBytesMax", RunLifecycleContract.CONTEXT_BYTES_MAX, ContractCodec.node(spec.context()));
        requireSmall(
                "runSettingsBytesMax", RunLifecycleContract.SETTINGS_BYTES_MAX, ContractCodec.node(spec.settings()));
        DocumentBuilder labels = DocumentBuilder.empty();
        Objects.requireNonNullElse(spec.labels(), Map.<String, String>of()).forEach(labels::with);
        requireSmall("runLabelsBytesMax", RunLifecycleContract.CONTEXT_BYTES_MAX, labels.toNode());
    }

    private static void requireSmall(String limit, int bytesMax, JsonNode value) {
        long bytes = JsonWriter.write(value).length();
        if (bytes > bytesMax) {
            throw Refusals.limitExceeded(limit, bytesMax, bytes);
        }
    }

    /** Decides {@code record.run.start}: returns the started run, or throws if the caller must use {@code runs.acquire}. */
    StoredRun startWithEvents(String id, boolean isForced) {
        StoredRun known = table.find(id);
        if (known == null) {
            // Only runs.acquire says whether the id is the caller's, and a forced start cannot be refused.
            if (LostCancellations.isMarked(table.change(), id, isForced, spec)) {
                if (!isForced) {
                    throw exists("run " + id + " may have been cancelled before a restore");
                }
                return LostCancellations.startCancelled(table, id, spec, owner);
            }
            if (!isForced && (candidates.find(id, AcquireMode.NEW) != null || refusal() != null)) {
                throw exists("session " + table.change().sessionId() + " has an unfinished run");
            }
            supersede(id);
            return table.start(id, spec, owner);
        }
        if (!isForced && !known.invocation().equals(owner.invocation())) {
            throw exists("run " + id + " exists");
        }
        if (!isForced && (known.status() == RunStatus.SUPERSEDED || known.status() == RunStatus.CANCELLED)) {
            throw RunFences.lost(id, known);
        }
        return known;
    }

    private static ServiceException exists(String fact) {
        return MethodCall.ruleBroken(fact + "; call runs.acquire; nothing was applied", "run_exists");
    }

    /** Decides {@code runs.acquire}. */
    RunAcquisition acquire(String id, boolean isNamed, AcquireMode mode) {
        RunAcquisition repeated = alreadyOwned();
        if (repeated != null) {
            return repeated;
        }
        StoredRun candidate = isNamed ? named(id) : candidates.find(id, mode);
        if (candidate == null
                && table.find(id) == null
                && LostCancellations.isMarked(table.change(), id, isNamed, spec)) {
            candidate = LostCancellations.startCancelled(table, id, spec, owner);
        }
        if (candidate == null) {
            return start(id, mode);
        }
        if (!candidate.admits(spec)) {
            throw MethodCall.ruleBroken(
                    "run " + candidate.id() + " began at the entry point " + candidate.entry() + "; continue it there",
                    "other_entry");
        }
        RunStatus status = table.views().status(candidate);
        AcquireVerdict verdict = switch (status) {
            case RUNNING -> AcquireVerdict.WAIT;
            case SUPERSEDED -> AcquireVerdict.SUPERSEDED;
            case CANCELLED -> AcquireVerdict.CANCELLED;
            case PAUSED, READY, ABANDONED, PARKED, COMPLETED, FAILED -> AcquireVerdict.ACQUIRED;
        };
        if (verdict != AcquireVerdict.ACQUIRED) {
            return new RunAcquisition(verdict, table.views().describe(candidate, status), null, null, null);
        }
        if (status == RunStatus.COMPLETED && candidate.isDeclared() && spec.request() != null) {
            candidate.markRedelivered();
        }
        table.acquire(candidate, owner);
        Attempts.note(table.change(), candidate, mode == AcquireMode.NEW);
        return owned(candidate);
    }

    /** Decides {@code runs.acquire} with {@code if_ready}. */
    RunAcquisition acquireIfReady(String id) {
        RunAcquisition repeated = alreadyOwned();
        if (repeated != null) {
            return repeated;
        }
        StoredRun run = named(id);
        if (run == null
                || !RunSelection.of(spec).contains(run)
                || !Objects.equals(run.entry(), spec.entry())
                || !table.views().isOffered(run, table.views().status(run))) {
            table.change().discard();
            return new RunAcquisition(AcquireVerdict.SKIPPED, null, null, null, null);
        }
        table.serve(run, owner);
        Attempts.note(table.change(), run, false);
        return owned(run);
    }

    /** Returns the verdict that this attempt has already received, or null if it owns no run. */
    @Nullable
    RunAcquisition alreadyOwned() {
        return table.unfinished().stream()
                .filter(run -> run.isOwnedBy(owner.invocation()))
                .findAny()
                .map(this::owned)
                .orElse(null);
    }

    private RunAcquisition owned(StoredRun run) {
        AcquireVerdict verdict = run.previous() == null ? AcquireVerdict.STARTED : AcquireVerdict.ACQUIRED;
        return new RunAcquisition(verdict, table.views().describeToOwner(run), run.previous(), null, null);
    }

    private @Nullable StoredRun named(String id) {
        StoredRun run = table.find(id);
        if (run != null && !candidates.isOfSameUser(run)) {
            throw MethodCall.ruleBroken("run " + id + " belongs to another user; use another run id", "other_user");
        }
        if (run != null
                && run.request() != null
                && spec.request() != null
                && !spec.request().equals(run.request())) {
            throw MethodCall.ruleBroken("run " + id + " began with other input; use another run id", "other_input");
        }
        return run;
    }

    private RunAcquisition start(String id, AcquireMode mode) {
        if (table.find(id) != null) {
            throw MethodCall.ruleBroken("run " + id + " exists; use another id, or set is_named", "run_exists");
        }
        if (mode == AcquireMode.NEW) {
            RunAcquisition refusal = refusal();
            if (refusal != null) {
                return refusal;
            }
            supersede(id);
        }
        StoredRun run = table.start(id, spec, owner);
        RunInfo started = run.describe(
                table.change().sessionId(),
                RunStatus.RUNNING,
                ContractCodec.node(spec.context()),
                StoredRun.Details.NONE,
                0,
                null);
        return new RunAcquisition(AcquireVerdict.STARTED, started, null, null, null);
    }

    /** Returns the verdict for a message that must not interrupt a pause, or null if the message may start a run. */
    private @Nullable RunAcquisition refusal() {
        if (spec.onMessage() != OnMessage.REFUSE) {
            return null;
        }
        RunViews views = table.views();
        StoredRun paused = table.unfinished().stream()
                .filter(run -> run.status() == RunStatus.PAUSED)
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
        return run == null && pause == null ? null : new RunAcquisition(AcquireVerdict.PAUSED, run, null, pause, null);
    }

    private void supersede(String id) {
        if (StoredRun.isBackground(id)) {
            return;
        }
        RunSelection scope = RunSelection.of(spec);
        List<StoredRun> superseded = table.unfinished().stream()
                .filter(run -> scope.contains(run) && !candidates.isRunningHere(run))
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
