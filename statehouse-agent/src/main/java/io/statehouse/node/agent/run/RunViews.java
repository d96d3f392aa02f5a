package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.pause.PauseListing;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.RunLifecycleContract.PausedCall;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the statuses of one session's runs as of a view, and describes them. */
final class RunViews {
    /** A run is parked by this many crashes. */
    private static final int CRASHES_MAX = 3;

    private final Keyspace call;
    private final StateView view;
    private final String sessionId;
    private final EventKeys keys;
    private @Nullable List<Pauses.Open> pauses;
    private @Nullable TurnOrder turns;

    RunViews(Keyspace call, StateView view, String sessionId) {
        this.call = call;
        this.view = view;
        this.sessionId = sessionId;
        this.keys = EventKeys.of(call, sessionId);
    }

    static Key contextKey(EventKeys keys, StoredRun run) {
        return keys.agent().key(LayerKeys.RUN + "context/" + run.hash());
    }

    static Key settingsKey(EventKeys keys, StoredRun run) {
        return keys.agent().key(LayerKeys.RUN + "settings/" + run.hash());
    }

    List<Pauses.Open> pauses() {
        if (pauses == null) {
            pauses = Pauses.of(call, view, sessionId);
        }
        return pauses;
    }

    Stream<Pauses.Open> pausesOf(StoredRun run) {
        return pauses().stream().filter(open -> run.id().equals(open.run()));
    }

    boolean isReady(Pauses.Open open) {
        return PauseListing.describe(call, view, open).ready();
    }

    TurnOrder turns() {
        if (turns == null) {
            turns = new TurnOrder(call, view, sessionId, this);
        }
        return turns;
    }

    /** Returns whether a live caller waits for a queued run. */
    boolean isAwaited(StoredRun run) {
        return !run.isHandedBack()
                && (run.hasLease(call, view) || LapsedLease.of(call, view, run).isInGrace());
    }

    RunStatus status(StoredRun run) {
        if (run.isQueued()) {
            boolean isReady = !isAwaited(run)
                    && run.hold(call, view) == null
                    && turns().obstacle(run, null).isEmpty();
            return isReady ? RunStatus.READY : RunStatus.PAUSED;
        }
        if (run.isAbandoned(call, view)) {
            return hasCrashed(run) && run.crashes() + 1 >= CRASHES_MAX ? RunStatus.PARKED : RunStatus.ABANDONED;
        }
        boolean isReady = run.status() == RunStatus.PAUSED
                && (run.isHandedBack()
                        || !run.heldBy().isEmpty()
                        || !run.served().containsAll(outcomes(run)))
                && run.hold(call, view) == null;
        return isReady ? RunStatus.READY : run.status();
    }

    /** Returns whether polling workers may take a run that has this derived status. */
    boolean isOffered(StoredRun run, RunStatus status) {
        // A worker would give the task of a background run's subagent to the agent that it serves.
        boolean isRecoverable = status == RunStatus.ABANDONED && !StoredRun.isBackground(run.id());
        // A run whose lookup is due is not ready: it may still need a person, and without a serving worker it does.
        boolean needsLookup = status == RunStatus.PAUSED
                && !run.served().containsAll(dueLookups(run))
                && run.hold(call, view) == null;
        return status == RunStatus.READY
                || needsLookup
                || (isRecoverable && hasCrashed(run) && !run.awaitsRelease(view));
    }

    /** Returns the number of attempts whose workers disappeared, including the latest. */
    long crashes(StoredRun run) {
        return run.crashes() + (hasCrashed(run) ? 1 : 0);
    }

    /** Returns whether one more crash would park a run that has had this many. */
    static boolean isLastAttempt(long crashes) {
        return crashes >= CRASHES_MAX - 1;
    }

    private boolean hasCrashed(StoredRun run) {
        return run.isAbandoned(call, view) && !LapsedLease.of(call, view, run).isInGrace();
    }

    /** Identifies the decisions and reconciliations that have ended a run's pauses. */
    private List<String> outcomes(StoredRun run) {
        return pausesOf(run).filter(this::isReady).map(this::awaitedVersion).toList();
    }

    /** Identifies the unknown outcomes for which a run waits, and about which {@code reconcile} should be asked again now. */
    private List<String> dueLookups(StoredRun run) {
        long now = call.nowMillis(view);
        return pausesOf(run)
                .filter(open -> nextLookupMillis(open) <= now)
                .map(this::awaitedVersion)
                .toList();
    }

    /** Identifies everything for which a polling worker would take a paused run. */
    List<String> reasonsToServe(StoredRun run) {
        return Stream.concat(outcomes(run).stream(), dueLookups(run).stream()).toList();
    }

    /** Returns when the next lookup that a run has not been served for is due, or {@code Long.MAX_VALUE} if there is none. */
    long nextLookupMillis(StoredRun run) {
        return pausesOf(run)
                .filter(open -> !run.served().contains(awaitedVersion(open)))
                .mapToLong(this::nextLookupMillis)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private long nextLookupMillis(Pauses.Open open) {
        ToolRecord record = open.pause().kind() == PauseKind.TOOL ? ToolRecord.of(view.find(awaitedKey(open))) : null;
        return record == null ? Long.MAX_VALUE : record.nextLookupMillis();
    }

    private String awaitedVersion(Pauses.Open open) {
        Key key = awaitedKey(open);
        return EventKeys.hash(key.name() + "\n" + Keys.version(view, key));
    }

    /** Returns the key that changes when a pause ends. */
    Key awaitedKey(Pauses.Open open) {
        return switch (open.pause().kind()) {
            case APPROVAL ->
                StoredApproval.openKey(call.namespace(), open.pause().ref());
            case TOOL -> ToolRecord.ledgerKey(call, open.pause().ref());
        };
    }

    /** Returns the log time since which a run has been ready, abandoned or parked. */
    long stalledSinceMillis(StoredRun run) {
        long changed = changedMillis(keys.run(run.hash()));
        if (run.status() == RunStatus.RUNNING) {
            return Math.max(changed, LapsedLease.of(call, view, run).noticedMillis());
        }
        if (run.isQueued()) {
            long left = run.isHandedBack()
                    ? changed
                    : LapsedLease.of(call, view, run).noticedMillis();
            changed = Math.max(left, changedMillis(keys.runTable()));
        }
        long decided = pausesOf(run)
                .filter(this::isReady)
                .mapToLong(open -> changedMillis(awaitedKey(open)))
                .min()
                .orElse(0);
        return HoldScopes.awaitedBy(run).hashes().stream()
                .mapToLong(hash -> changedMillis(HoldScopes.key(call, hash)))
                .reduce(Math.max(changed, decided), Math::max);
    }

    private long changedMillis(Key key) {
        StoredEntry entry = view.find(key);
        return entry == null ? 0 : entry.wallMillis();
    }

    RunInfo describe(StoredRun run, RunStatus status) {
        return describe(run, status, StoredRun.Details.NONE);
    }

    /** Describes a run to the attempt that has acquired it. */
    RunInfo describeToOwner(StoredRun run) {
        return describe(
                run, RunStatus.RUNNING, new StoredRun.Details(null, settings(run), null, undeliveredCalls(run)));
    }

    private RunInfo describe(StoredRun run, RunStatus status, StoredRun.Details details) {
        // The view does not show the lease of an attempt that is just beginning.
        long crashes = status == RunStatus.RUNNING ? run.crashes() : crashes(run);
        return run.describe(sessionId, status, read(contextKey(keys, run)), details, crashes, run.hold(call, view));
    }

    RunInfo describeWithInput(StoredRun run) {
        List<RawJson> input = RunEvents.input(view, keys, run).stream()
                .map(ContractCodec::raw)
                .toList();
        List<String> unused = unusedApprovals(run);
        return describe(
                run,
                status(run),
                new StoredRun.Details(input, settings(run), unused.isEmpty() ? null : unused, undeliveredCalls(run)));
    }

    private @Nullable List<String> undeliveredCalls(StoredRun run) {
        List<String> claimed = UndeliveredClaims.ofEarlierAttempts(call, view, sessionId, run);
        return claimed.isEmpty() ? null : claimed;
    }

    /** A displaced call does not count: the run has made another guarded call in its place, and cannot return to it. */
    private List<String> unusedApprovals(StoredRun run) {
        return pausesOf(run)
                .filter(open -> !open.isDisplaced())
                .map(Pauses.Open::approval)
                .filter(Objects::nonNull)
                .filter(id -> {
                    StoredApproval approval = StoredApproval.find(view, call.namespace(), id);
                    return approval != null
                            && approval.isUnused()
                            && approval.status() == StoredApproval.Status.APPROVED;
                })
                .toList();
    }

    /** Describes the tool call of a pause from its event, or else from its approval or its record. */
    PausedCall describe(Pauses.Open open) {
        NewPause pause = open.pause();
        DocumentBuilder called = RunEvents.payload(view, keys, pause.id() + "/called");
        if (called != null) {
            return new PausedCall(
                    pause.kind(), pause.ref(), called.text("name"), ContractCodec.raw(called.node("arguments")));
        }
        StoredApproval approval =
                open.approval() == null ? null : StoredApproval.find(view, call.namespace(), open.approval());
        if (approval != null) {
            JsonNode arguments =
                    DocumentBuilder.of(approval.request().document()).node("arguments");
            return new PausedCall(pause.kind(), pause.ref(), approval.action(), ContractCodec.raw(arguments));
        }
        ToolRecord record = ToolRecord.of(view.find(ToolRecord.ledgerKey(call, pause.ref())));
        return new PausedCall(
                pause.kind(),
                pause.ref(),
                record == null ? "" : record.tool(),
                ContractCodec.raw(DocumentBuilder.NULL));
    }

    private @Nullable RawJson settings(StoredRun run) {
        return run.hasSettings() ? ContractCodec.raw(read(settingsKey(keys, run))) : null;
    }

    private JsonNode read(Key key) {
        StoredEntry entry = view.find(key);
        return entry == null || entry.value() == null ? DocumentBuilder.NULL : DocumentBuilder.node(entry.value());
    }
}
