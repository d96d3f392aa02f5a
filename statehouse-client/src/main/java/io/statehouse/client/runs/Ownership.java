package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.StatehouseException.OutcomeUnknown;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.client.StatehouseException.Unavailable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a run: starts or acquires the run, fences its steps and releases it. Subagents share their caller's.
 * The journal's lock guards the state.
 */
final class Ownership {
    /** How long the server may hold a request that waits for another worker. */
    static final long WAIT_MILLIS = 1_000;

    private static final int ERROR_CHARACTERS_MAX = 2_000;

    /** The status in which to leave a run that was acquired and not used, by the status that it had. */
    private static final Map<String, String> STATUS_BEFORE =
            Map.of("completed", "completed", "paused", "paused", "ready", "ready", "abandoned", "ready");

    final Settings settings;
    final Journal journal;
    final RunOptions options;
    final RunPath path;
    final OpenPauses pauses = new OpenPauses();
    final RecordedErrors errors = new RecordedErrors();
    final StopSignal stop = new StopSignal();

    /** The settings with which an acquired run began. */
    volatile RunSettings stored = RunSettings.NONE;

    /** The sessions of the reruns whose threads may have started this attempt. */
    final Set<String> reruns = Rerun.suspects();

    final long createdNanos = System.nanoTime();

    /** The user's own text; empty if the binding does not know it. */
    volatile String prompt = "";

    /** The text that the caller gets, if the binding has reported it. */
    volatile @Nullable String result;

    private final String invocation = UUID.randomUUID().toString();
    private final Worker worker;

    /** The members that identify the run: the digests {@code input}, {@code history} and {@code instructions}, or {@code entry}. */
    private JsonObject input = new JsonObject();

    private volatile RunInfo info;
    private volatile BooleanSupplier isDropped = () -> false;
    private volatile boolean isStarted;
    private volatile boolean isReleased;
    private volatile boolean isReleaseStored;
    private volatile boolean isCompleted;
    private volatile boolean isHandedBack;

    /** Whether the invocation's text is the recorded form of the run's input, which the mask has changed. */
    private volatile boolean hasRecordedInput;

    private volatile boolean isServed;
    private volatile boolean wasQueued;

    /** Whether an earlier attempt has left a declared call without receiving its result. */
    private volatile boolean hadUndeliveredCalls;

    Ownership(Settings settings, Journal journal, RunOptions options) {
        this.settings = settings;
        this.journal = journal;
        this.options = options;
        this.path = new RunPath(journal);
        this.worker = Worker.of(settings.calls().client(), settings.lease());
        Map<String, String> labels = new HashMap<>(settings.labels());
        labels.putAll(options.labels);
        labels.remove("agent");
        this.info = new RunInfo(
                options.runId == null ? UUID.randomUUID().toString() : options.runId,
                journal.sessionId,
                settings.agent(),
                RunInfo.Status.RUNNING,
                labels,
                options.context,
                settings.version(),
                1,
                worker.id,
                null,
                0,
                null);
    }

    RunInfo info() {
        return info;
    }

    boolean isStarted() {
        return isStarted;
    }

    boolean isReleased() {
        return isReleased;
    }

    boolean isCompleted() {
        return isCompleted;
    }

    /** Returns whether a {@link RunServer} ends this attempt, instead of the binding. */
    boolean isServed() {
        return isServed;
    }

    /** Returns whether the attempt must end before its next step. */
    boolean isDraining() {
        return isHandedBack || journal.owner.runs.isDraining();
    }

    /** Makes the release leave the run to another worker, even if the application catches the returned exception. */
    RunHandedBackException handBack() {
        isHandedBack = true;
        return new RunHandedBackException(info.id(), journal.sessionId);
    }

    void stopIfAmong(List<String> invocations) {
        if (invocations.contains(invocation)) {
            stop.set(new RunCancelledException(info.id(), journal.sessionId, true));
        }
    }

    void identifyBy(JsonObject digests) {
        input = digests;
    }

    /** Returns the user's own text as a message. */
    JsonObject promptMessage() {
        return userMessage(prompt);
    }

    static JsonObject userMessage(String text) {
        return Trees.object("role", "user", "parts", List.of(Trees.object("type", "text", "content", text)));
    }

    /** Sets the condition under which the worker releases a run that its binding did not. */
    void droppedWhen(BooleanSupplier condition) {
        isDropped = condition;
    }

    boolean isDropped() {
        return isDropped.getAsBoolean();
    }

    /** Returns the members that name this attempt in a request. */
    JsonObject fence() {
        return Trees.object("id", info.id(), "invocation", invocation);
    }

    /** Returns the labels that select budgets and that a new session gets. */
    Map<String, String> labels(Settings recorder) {
        Map<String, String> labels = new HashMap<>(recorder.labels());
        labels.putAll(info.labels());
        labels.put("agent", recorder.agent());
        return labels;
    }

    Write write(List<RunEvent> events) {
        var write = new Write(events);
        write.options.add("create", Trees.object("labels", labels(settings)));
        return write;
    }

    /**
     * Acquires the run that this invocation continues, or starts one. Waits while another worker owns it, so the caller must
     * not hold the journal's lock.
     *
     * @param known the run to continue, if the log identifies it
     * @param isRequired whether to fail during an outage instead of starting a new run
     */
    void acquire(String mode, @Nullable String known, boolean isRequired) {
        boolean mayBuffer = !isRequired && !settings.isStrict();
        if (mayBuffer && journal.owner.isDown()) {
            restart();
            return;
        }
        try {
            accept(mode, options.runId == null && known != null ? awaitKnown(mode, known) : awaitOwn(mode));
        } catch (Unavailable | OutcomeUnknown failure) {
            if (failure instanceof OutcomeUnknown) {
                worker.retire();
            }
            if (!mayBuffer || isRefusedStart(failure)) {
                throw failure;
            }
            journal.owner.defer(journal, 0);
            restart();
        } catch (Refused refusal) {
            if (hasReason(refusal, "session_busy")) {
                throw new SessionBusyException(refusal);
            }
            // Only a refusal that concerns the run itself has a reason. Others, such as a revoked token, fail open.
            if (!mayBuffer || refusal.details().containsKey("reason")) {
                throw refusal;
            }
            restart();
        }
    }

    /** Refuses a new run with guards during an overload, before it has read its session. */
    void requireCapacity() {
        if (!isStarted && !settings.guards().isEmpty()) {
            settings.calls().client().requireCapacity();
        }
    }

    /** A guarded run that began despite an overload would pay for its model call, and then fail at its first guard. */
    private boolean isRefusedStart(StatehouseException failure) {
        return !isStarted && !settings.guards().isEmpty() && failure instanceof Unavailable shed && shed.isOverloaded();
    }

    /** Acquires the run if a tool call is the invocation's first step. Parallel calls wait for the first. */
    void acquireForTool(boolean isGuarded) {
        if (!isStarted) {
            synchronized (this) {
                if (!isStarted) {
                    acquire(options.isResuming ? "resume" : "continue", null, isGuarded);
                }
            }
        }
    }

    /** Acquires a run that a poll offered. Returns false if another worker was first. */
    boolean acquireIfReady() {
        isServed = true;
        JsonObject response;
        try {
            response = settings.calls()
                    .execute("runs.acquire", Trees.with(acquisition("resume", info.id()), "if_ready", true));
        } catch (OutcomeUnknown failure) {
            worker.retire();
            throw failure;
        }
        if (Trees.text(response, "verdict").equals("acquired")) {
            accept("resume", response);
        }
        return isStarted;
    }

    private JsonObject awaitKnown(String mode, String known) {
        try {
            // The log may name a run that was never created, which acquiring it by name would do.
            settings.calls().query("runs.get", Trees.object("session_id", journal.sessionId, "id", known));
            return awaitVerdict(mode, known);
        } catch (Refused refusal) {
            if (refusal.code() != RefusalCode.KEY_NOT_FOUND && !hasReason(refusal, "other_user")) {
                throw refusal;
            }
            return awaitVerdict(mode, null);
        }
    }

    private JsonObject awaitOwn(String mode) {
        try {
            return awaitVerdict(mode, options.runId);
        } catch (Refused refusal) {
            hasRecordedInput = hasReason(refusal, "other_input") && prompt.equals(recordedInput());
            if (!hasRecordedInput) {
                throw refusal;
            }
            return awaitVerdict(mode, options.runId);
        }
    }

    /** Returns the run's input as {@link Recorder#lastInput} returned it. */
    private @Nullable String recordedInput() {
        synchronized (journal) {
            journal.catchUp(true);
            List<RunEvent> messages = journal.log().ofType(RunEvent.USER_MESSAGE).stream()
                    .filter(event ->
                            info.id().equals(event.run()) && event.lane().parent() == null)
                    .toList();
            return messages.stream()
                    .filter(event -> event.step().equals(messages.get(0).step()))
                    .reduce((earlier, later) -> later)
                    .map(RunEvent::input)
                    .orElse(null);
        }
    }

    private JsonObject acquisition(String mode, @Nullable String name) {
        JsonObject request = Trees.with(spec(), "session_id", journal.sessionId, "mode", mode);
        Trees.with(request, "id", name == null ? info.id() : name, "is_named", name != null, "invocation", invocation);
        return Trees.with(request, "create", Trees.object("labels", labels(settings)));
    }

    private JsonObject awaitVerdict(String mode, @Nullable String name) {
        JsonObject request = Trees.with(acquisition(mode, name), "wait_ms", WAIT_MILLIS);
        while (true) {
            synchronized (journal) {
                // An earlier run's release may still be buffered.
                journal.flush();
            }
            requireOpen();
            JsonObject response = settings.calls().execute("runs.acquire", request);
            if (Trees.text(response, "verdict").equals("queued")) {
                return awaitTurn(response);
            }
            if (!Trees.text(response, "verdict").equals("wait")) {
                return response;
            }
            if (journal.owner.isClosed()) {
                throw new IllegalStateException(
                        "the recorder was closed while another worker owned the run of session " + journal.sessionId);
            }
        }
    }

    /** Returns the verdict that ends a wait in the queue. A caller that leaves hands its message over to the servers. */
    private JsonObject awaitTurn(JsonObject queued) {
        JsonObject run = queued.getAsJsonObject("run");
        if (!Trees.text(run, "id").equals(info.id())) {
            info = RunInfo.of(run);
        }
        wasQueued = true;
        worker.own(this);
        JsonObject request =
                Trees.with(fence(), "session_id", journal.sessionId, "agent", settings.agent(), "mode", "new");
        Trees.merge(Trees.with(request, "is_waiting", true, "wait_ms", WAIT_MILLIS), worker.fields());
        JsonObject response = queued;
        try {
            while (Trees.text(response, "verdict").equals("queued")
                    && !isReleased
                    && !isDraining()
                    && !journal.owner.isClosed()) {
                response = settings.calls().execute("runs.acquire", request);
            }
        } catch (Unavailable | OutcomeUnknown failure) {
            Journals.LOG.log(System.Logger.Level.DEBUG, "a queued run is left to the servers", failure);
        } finally {
            if (!Trees.text(response, "verdict").equals("started")) {
                synchronized (journal) {
                    sendRelease("ready", null);
                }
            }
        }
        if (Set.of("queued", "skipped").contains(Trees.text(response, "verdict"))) {
            throw handBack();
        }
        return response;
    }

    private void accept(String mode, JsonObject response) {
        String verdict = Trees.text(response, "verdict");
        if (verdict.equals("paused")) {
            if (!Trees.has(response, "pause")
                    && response.get("run") instanceof JsonObject held
                    && held.get("hold") instanceof JsonObject hold) {
                throw RunPausedException.of("hold", Trees.text(hold, "scope"), journal.sessionId, "");
            }
            JsonObject pause = response.get("pause") instanceof JsonObject given ? given : new JsonObject();
            throw RunPausedException.of(
                    Trees.text(pause, "kind"), Trees.text(pause, "ref"), journal.sessionId, Trees.text(pause, "tool"));
        }
        JsonObject run = response.getAsJsonObject("run");
        if (verdict.equals("superseded")) {
            throw new RunSupersededException(Trees.text(run, "id"), journal.sessionId);
        }
        if (verdict.equals("cancelled")) {
            throw RunCancelledException.of(run);
        }
        boolean isAcquired = verdict.equals("acquired");
        synchronized (journal) {
            if (isAcquired
                    || info.status() == RunInfo.Status.QUEUED
                    || !Trees.text(run, "id").equals(info.id())) {
                info = RunInfo.of(run);
                stored = RunSettings.of(run);
                // The run of a call outside runs consists of that call, so it cannot skip it.
                hadUndeliveredCalls = Trees.has(run, "undelivered_calls")
                        && !journal.sessionId.startsWith(FunctionCall.SESSION_PREFIX);
            }
            own();
            if (isReleased) {
                // The caller was canceled while it waited.
                sendRelease(
                        STATUS_BEFORE.getOrDefault(Trees.text(response, "previous"), wasQueued ? "ready" : "failed"),
                        null);
                requireOpen();
            }
            if (isAcquired || !mode.equals("new")) {
                journal.catchUp(true);
                path.load(info.id(), options.isResuming || options.runId != null);
            }
            if (Trees.text(response, "previous").equals("failed") && !options.isResuming) {
                path.dropUnstarted();
            }
        }
    }

    /** Records the run without any check, because the cluster is unreachable or has lost its record. */
    void restart() {
        synchronized (journal) {
            journal.append(new Write(List.of()).calling("runs.acquire", acquisition("continue", info.id())));
            own();
        }
    }

    /**
     * Commits a model request under this attempt's fence, and starts the run if this is its first.
     *
     * @param requester further members of the fence: {@code agent} and {@code held_by}
     * @return the response of the write's method; empty if the write was buffered
     * @throws Refused with the reason {@code run_exists} if the run must be acquired instead
     */
    JsonObject commitRequest(Write write, JsonObject requester) {
        requireOpen();
        boolean mayBuffer = write.method == null && !settings.isStrict();
        if (mayBuffer && journal.owner.isDown()) {
            return buffer(write);
        }
        write.options.add("run", Trees.merge(isStarted ? fence() : start(false), requester));
        try {
            JsonObject response = commit(write);
            own();
            return response;
        } catch (Unavailable | OutcomeUnknown failure) {
            if (mayBuffer && !isRefusedStart(failure)) {
                journal.owner.defer(journal, 0);
                return buffer(write);
            }
            if (!isStarted && failure instanceof OutcomeUnknown) {
                worker.retire();
            }
            throw failure;
        }
    }

    /** Commits the {@code guard.begin} of a call outside runs, which starts this run unless the call is a finished repeat. */
    JsonObject startWith(Write begin) {
        begin.options.add("run", start(false));
        try {
            JsonObject verdict = journal.commit(begin);
            if (!Trees.isTrue(verdict, "is_repeat")) {
                own();
            }
            return verdict;
        } catch (OutcomeUnknown failure) {
            // The run may have started, so it must be released.
            isStarted = true;
            worker.retire();
            throw failure;
        }
    }

    /** Makes a successful {@code guard.finish} complete this run too, unless something keeps it from completing. */
    void completeWith(Write finish) {
        if (pauses.isEmpty() && !isHandedBack) {
            finish.params.addProperty("completes_run", true);
            finish.onResponse = response -> isReleaseStored = Trees.isTrue(response, "released");
        }
    }

    /** Commits a write that carries this attempt's fence. */
    JsonObject commit(Write write) {
        requireOpen();
        try {
            return commitOrStop(write);
        } catch (Refused refusal) {
            if (!hasReason(refusal, "run_missing")) {
                throw refusal;
            }
            requireOpen();
            restart();
            return commitOrStop(write);
        }
    }

    private JsonObject commitOrStop(Write write) {
        try {
            return journal.commit(write);
        } catch (Refused refusal) {
            if (refusal.code() != RefusalCode.FENCED || !hasReason(refusal, "run_lost")) {
                throw refusal;
            }
            throw "cancelled".equals(refusal.details().get("cause"))
                    ? new RunCancelledException(
                            info.id(), journal.sessionId, refusal.details().containsKey("is_stop"))
                    : new RunLostException(info.id(), journal.sessionId, refusal);
        }
    }

    /** Records a request without a fence, as soon as the cluster accepts it. */
    JsonObject buffer(Write write) {
        write.options.remove("first_sequence");
        write.options.remove("run");
        if (!isStarted) {
            // A message that is sent again must not become a second run that repeats a guarded call after the outage.
            write.options.add("run", start(settings.guards().isEmpty()));
            write.onRunExists = () -> {
                isReleased = true;
                worker.disown(this);
            };
        }
        journal.append(write);
        own();
        return new JsonObject();
    }

    static boolean hasReason(Refused refusal, String reason) {
        return reason.equals(refusal.details().get("reason"));
    }

    private JsonObject start(boolean isForced) {
        return Trees.with(fence(), "start", Trees.with(spec(), "force", isForced));
    }

    private JsonObject spec() {
        JsonObject spec = Trees.object("agent", settings.agent(), "labels", info.labels(), "version", info.version());
        Trees.with(spec, "context", settings.masked(info.context()));
        Trees.merge(spec, turnRule());
        if (options.entry != null) {
            Trees.with(spec, "entry", options.entry, "is_inferred", true);
        }
        if (!options.settings.equals(RunSettings.NONE)) {
            spec.add("settings", options.settings.storable(settings.mask()).tree());
        }
        if (options.runId != null && !options.isResuming && !prompt.isEmpty() && !hasRecordedInput) {
            spec.addProperty("request", Digests.of(promptMessage()));
        }
        return Trees.merge(Trees.merge(spec, input), worker.fields());
    }

    /** The call of a guarded function, which names an entry point, is not a turn of a conversation. */
    private JsonObject turnRule() {
        String policy = settings.onMessage();
        if (policy.equals("supersede") || input.has("entry")) {
            return Trees.object("on_message", policy.equals("refuse") ? policy : "supersede");
        }
        return Trees.object("on_message", policy.equals("interrupt") ? "supersede" : policy, "on_running", policy);
    }

    private void own() {
        isStarted = true;
        if (!isReleased) {
            worker.own(this);
        }
    }

    /** Stops the steps that go on after the attempt has ended, as those of a canceled stream may. */
    void requireOpen() {
        if (isReleased) {
            throw isHandedBack ? handBack() : new RunLostException(info.id(), journal.sessionId, null);
        }
    }

    /**
     * Ends this attempt after its answer.
     *
     * @throws RunNotRestorableException if it has skipped a call that an earlier attempt had begun; the run has then failed
     */
    void complete() {
        if (hadUndeliveredCalls && !isReleased && !isHandedBack && pauses.isEmpty()) {
            try {
                requireResults(fetchRun());
            } catch (RuntimeException failure) {
                releaseQuietly(failure);
                throw failure;
            }
        }
        release(null);
    }

    /** Returns the run as the server has it, including this attempt's outcomes if their calls are in question. */
    JsonObject fetchRun() {
        if (hadUndeliveredCalls) {
            synchronized (journal) {
                journal.flush();
            }
        }
        return settings.calls().query("runs.get", Trees.object("session_id", journal.sessionId, "id", info.id()));
    }

    /** Throws if a run from {@link #fetchRun} lacks the result of a call that an earlier attempt had begun. */
    void requireResults(JsonObject run) {
        List<String> undelivered = Trees.texts(run, "undelivered_calls");
        if (!undelivered.isEmpty()) {
            throw new RunNotRestorableException("run " + info.id() + " of session " + journal.sessionId
                    + " ended without the result of its call " + undelivered.get(0)
                    + ", which may have taken effect; check the call's outcome, reconcile it if it is unknown,"
                    + " and cancel the run");
        }
        hadUndeliveredCalls = false;
    }

    /** Ends this attempt, as paused if a pause is open. Later calls have no effect. */
    void release(@Nullable Throwable error) {
        synchronized (journal) {
            boolean isOwned = isStarted && !isReleased;
            isReleased = true;
            if (isOwned && (!pauses.isEmpty() || error instanceof RunPausedException)) {
                sendRelease("paused", null);
            } else if (isOwned && (isHandedBack || isServedOutage(error))) {
                sendRelease("ready", null);
            } else if (isOwned) {
                isCompleted = error == null;
                sendRelease(error == null ? "completed" : "failed", error);
            }
        }
    }

    /** An outage is no fault of the run, so it stays unfinished if a server will continue it. A queue has one. */
    private boolean isServedOutage(@Nullable Throwable error) {
        boolean isInQueue = settings.onMessage().equals("queue") && !input.has("entry");
        return error != null && (isInQueue || !journal.owner.runs.servers.isEmpty()) && Failures.isOutage(error);
    }

    private void sendRelease(String status, @Nullable Throwable error) {
        try {
            JsonObject request = Trees.with(fence(), "session_id", journal.sessionId, "status", status);
            List<JsonObject> awaited = pauses.awaited(journal.sessionId);
            if (!awaited.isEmpty()) {
                request.add("awaits", Trees.of(awaited));
            }
            if (error != null) {
                String text = settings.maskedText(RunEvent.errorText(error));
                request.addProperty("error", text.substring(0, Math.min(text.length(), ERROR_CHARACTERS_MAX)));
            }
            List<RunEvent> events = isCompleted ? RunResults.events(this, result) : List.of();
            if (!isReleaseStored) {
                journal.append(new Write(events).calling("runs.release", request));
            }
        } finally {
            worker.disown(this);
        }
    }

    /** Releases a run that already failed or has no caller, so that an exception would only hide the cause. */
    void releaseQuietly(Throwable error) {
        try {
            release(error);
        } catch (StatehouseException | IllegalStateException failure) {
            Journals.LOG.log(
                    System.Logger.Level.WARNING, "releasing run " + info.id() + " failed: " + failure.getMessage());
        }
    }
}
