package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.StatehouseException.OutcomeUnknown;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Records one tool call, and hands it to {@link GuardedCall} if the tool has a guard. */
final class ToolCall {
    private static final int PLACE_DIGITS = 12;

    final Run run;
    final String tool;

    /** Whether this is the call of a function, which no response has planned and whose errors go to its caller. */
    final boolean isFunction;

    final InnerCalls inner = new InnerCalls();

    /** Whether the tool has started, and the ledger has neither its failure nor its unknown outcome. */
    boolean mayHaveUnrecordedEffect;

    @Nullable
    ToolResult recordedResult;

    /** Whether the result is an earlier call's, which the mask has changed. */
    boolean hasMaskedResult;

    /** The labels that a function's guard adds to those of the run. */
    Map<String, String> addedLabels = Map.of();

    /** Whether the members that validation adds are a caller's free text, instead of generated defaults. */
    boolean hasCallersNotes;

    /** Whether this call starts its run with its decision, and completes it with its result. */
    boolean isDirect;

    private final Settings settings;
    private final Ownership ownership;
    private final Journal journal;
    private final String callId;
    private final Json arguments;
    private final JsonElement shownArguments;

    private final List<OwnedGuard> guards;
    private final boolean isGuarded;
    private final StepReads reads = new StepReads();

    /** The events that go into the next commit. */
    private final List<RunEvent> unsent = new ArrayList<>();

    private String digest;

    /** Whether the call's plan was recorded under {@link Masker#shallow}. */
    private boolean isShallow;

    private String key = "";
    private @Nullable String plan;
    private @Nullable String ledgerKey;
    private @Nullable String guardedIdempotencyKey;
    private long beganNanos = System.nanoTime();

    ToolCall(Run run, String callId, String tool, Json arguments, List<OwnedGuard> guards, boolean isFunction) {
        this.run = run;
        this.settings = run.settings;
        this.ownership = run.ownership();
        this.journal = ownership.journal;
        this.callId = callId;
        this.tool = tool;
        this.arguments = arguments;
        this.shownArguments = settings.masked(arguments);
        this.digest = Digests.ofList(callId, tool, shownArguments);
        this.guards = guards;
        this.isGuarded = !guards.isEmpty();
        this.isFunction = isFunction;
    }

    static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos) + 1;
    }

    ToolResult run(ValidatingTool body) throws Exception {
        if (run.rerun != null) {
            return replay(run.rerun, () -> body.execute(arguments));
        }
        ToolResult recorded = open();
        if (recorded != null) {
            return recorded;
        }
        run.stop().check();

        if (run.mustHandBack()) {
            throw ownership.handBack();
        }
        if (!isGuarded) {
            return runUnguarded(() -> body.execute(arguments));
        }
        Arguments validated;
        try {
            validated = validate(body::validate);
        } catch (IllegalArgumentException invalid) {
            Json text = Json.of("Not executed: invalid arguments: " + invalid.getMessage());
            return recordedResult != null ? recordedResult : done(new ToolResult(text, ToolResult.Status.ERROR), null);
        }
        if (!isFunction) {
            CallerTransaction.warnIfActive(tool);
        }
        return guarded(validated).run(body);
    }

    void requestApproval(UnaryOperator<Json> validator) {
        if (!isGuarded || run.rerun != null) {
            return;
        }
        Arguments validated;
        try {
            validated = validate(validator);
        } catch (IllegalArgumentException invalid) {
            // The model learns of this when the call is made.
            return;
        }
        if (open() == null && recordedResult == null) {
            guarded(validated).requestApproval();
        }
    }

    private GuardedCall guarded(Arguments validated) {
        var combined = OwnedGuard.combine(guards, new ToolArguments(validated.json()), ownership.info());
        Guard guard = InnerReconcilers.complete(combined.first(), this, validated);
        return new GuardedCall(this, new Effect(run, guard, tool, validated, key), combined.further());
    }

    /** Returns whether an attempt of this call has called an agent's guarded function of the same name with these arguments. */
    boolean hasCalledFunction(String agent, Json given) {
        String functionCallId = Digests.of(Trees.of(given));
        synchronized (journal) {
            return journal.log().ofType(RunEvent.TOOL_CALLED).stream()
                    .anyMatch(event -> event.text("call_id").equals(functionCallId)
                            && event.text("name").equals(tool)
                            && event.lane().equals(new Lane(agent, key)));
        }
    }

    private Arguments validate(UnaryOperator<Json> validator) {
        if (!Trees.of(arguments).isJsonObject()) {
            throw new IllegalArgumentException("they must be a JSON object");
        }
        return new Arguments(
                value -> isShallow ? settings.mask().shallow(value) : settings.masked(value), arguments, validator);
    }

    private ToolResult replay(ActiveRerun rerun, Callable<Json> execute) throws Exception {
        JsonObject summary = Trees.object("call_id", callId, "name", tool, "arguments", shownArguments);
        if (isFunction) {
            key = rerun.functionKey(digest, run.lane, summary);
            try {
                return rerun.recordedOutcome(key, tool);
            } catch (RunPausedException pause) {
                throw notePause(pause);
            }
        }
        identifyAsPlanned(rerun::isPlanned);
        key = rerun.callKey(digest, summary);
        if (isGuarded || !rerun.enterLive(key, tool)) {
            return rerun.recordedOutcome(key, tool);
        }
        ToolResult result;
        try {
            result = resultOf(execute);
        } finally {
            rerun.leaveLive(key);
        }
        rerun.compareResult(key, tool, shownResult(result.content()), settings.mask());
        return result;
    }

    /** Identifies the call. Returns its recorded result or error if an unguarded tool must not run again. */
    private @Nullable ToolResult open() {
        ownership.requireOpen();
        if (isGuarded && !isFunction) {
            Rerun.requireRealTool(tool, shownArguments, ownership);
        }
        if (run.lane.parent() == null && !isDirect) {
            ownership.acquireForTool(isGuarded);
        } else if (isGuarded && !isDirect && !ownership.isStarted()) {
            throw new GuardException(tool + " is guarded, so it cannot run before the agent's first model request");
        }
        if (isFunction) {
            openFunction();
            return null;
        }
        synchronized (journal) {
            identifyAsPlanned(call -> journal.log().plan(call) != null);
            String given = ownership.path.plan(run.lane, run.branch, digest);
            if (!journal.isLoaded()
                    || given == null
                    || journal.log().has(journal.log().callKey(digest, given) + "/called")) {
                journal.catchUp(isGuarded);
            }
            Log log = journal.log();
            plan = given == null ? log.plan(digest) : given;
            key = log.callKey(digest, plan);
            RunEvent called = log.get(key + "/called");
            if (plan == null && called != null && !Objects.equals(called.lane().parent(), run.lane.parent())) {
                // The provider reuses call IDs, and no recorded response has planned this call.
                key = keyAt(Digests.ofList(run.lane.parent()));
            }
            ownership.path.noteStarted(plan);
            ownership.pauses.close(run, key);
            RunEvent recorded = log.get(key + "/result");
            // A different outcome would change the next request, and the run would leave its recorded path.
            boolean isReplay = ownership.path.isReplayed(plan);
            recordedResult = recorded == null ? null : recorded.result();
            if (recorded != null && !isGuarded && isReplay && !recorded.isMasked()) {
                return recordedResult;
            }
            Json seen = recorded == null && !isGuarded && isReplay ? log.seenError(key) : null;
            if (seen != null) {
                return new ToolResult(seen, ToolResult.Status.ERROR);
            }
            stage(RunEvent.TOOL_CALLED, "called", Trees.object("name", tool, "arguments", shownArguments))
                    .after(plan);
            return null;
        }
    }

    /** Leaves every repetition to the ledger, which knows whether the result is still kept. */
    private void openFunction() {
        RunInfo info = ownership.info();
        String businessKey = Effect.keyOf(guards.get(0).guard(), tool, new ToolArguments(arguments), info);
        key = keyAt(Digests.ofList(info.id(), run.lane.parent(), businessKey));
        ownership.pauses.close(run, key);
        // A pause is final for its tool, whose fallback or finally block must not have another effect.
        enclosing().stream().limit(1).forEach(caller -> ownership.pauses.requireNoneInside(caller.run(), caller.key()));
        synchronized (journal) {
            if (!isDirect && !journal.isLoaded()) {
                journal.catchUp(true);
            }
            stage(RunEvent.TOOL_CALLED, "called", Trees.object("name", tool, "arguments", shownArguments));
        }
    }

    private String keyAt(String place) {
        return "tool/" + digest + "/" + Long.parseLong(place.substring(0, PLACE_DIGITS), 16);
    }

    /** A call that release 0.2 planned keeps its key, and so its approval and its record in the ledger. */
    private void identifyAsPlanned(Predicate<String> isPlanned) {
        if (!isPlanned.test(digest)) {
            String released = Digests.ofList(callId, tool, settings.mask().shallow(arguments));
            isShallow = isPlanned.test(released);
            digest = isShallow ? released : digest;
        }
    }

    private ToolResult runUnguarded(Callable<Json> execute) throws Exception {
        Write beginning = ownership.write(unsent);
        unsent.clear();
        String hold = UnguardedStart.record(run, tool, beginning);
        if (hold != null) {
            throw pause("hold", hold);
        }
        ToolResult result;
        try {
            result = resultOf(execute);
        } catch (RunPausedException nested) {
            throw notePause(nested);
        } catch (RunLostException lost) {
            throw lost;
        } catch (Exception | Error error) {
            stageError(error);
            append(null);
            throw error;
        }
        return done(result, null);
    }

    private ToolResult resultOf(Callable<Json> execute) throws Exception {
        try {
            return new ToolResult(execute(execute), ToolResult.Status.OK);
        } catch (ErrorResultException error) {
            return new ToolResult(error.content(), ToolResult.Status.ERROR);
        } catch (Exception error) {
            CallRefusedException refusal = CallRefusedException.in(error);
            if (refusal == null) {
                throw error;
            }
            return refusal.result();
        }
    }

    /** Runs the tool. A pause inside it takes the place of its outcome, even if the tool caught or wrapped that pause. */
    Json execute(Callable<Json> body) throws Exception {
        Json content;
        try {
            content = inside(() -> {
                try {
                    return body.call();
                } finally {
                    inner.close();
                }
            });
        } catch (Exception error) {
            ownership.pauses.requireNoneInside(run, key);
            throw RunPausedException.causeOf(error);
        }
        ownership.pauses.requireNoneInside(run, key);
        return content;
    }

    /** Runs the tool or its reconcile function with this call as the thread's scope. */
    <T> T inside(Callable<T> body) throws Exception {
        String namespace = settings.calls().client().options().namespace();
        String unique = Objects.requireNonNullElseGet(
                guardedIdempotencyKey, () -> Digests.ofList(namespace, journal.sessionId, unmaskedKey()));
        return inside(callId, unique, body);
    }

    /** Like {@link #inside(Callable)}, with the given identifiers in {@link CallInfo}. */
    <T> T inside(String id, String idempotencyKey, Callable<T> body) throws Exception {
        var info = new CallInfo(journal.sessionId, id, tool, idempotencyKey);
        String nearestPlan =
                plan == null && !enclosing().isEmpty() ? enclosing().get(0).plan() : plan;
        return RunHooks.within(new RunningTool(run, key, info, ledgerKey, reads, nearestPlan, guards, inner), body);
    }

    /** Returns the calls of this attempt inside which this one is made, innermost first. */
    List<RunningTool> enclosing() {
        return RunningTool.outward(run.enclosing).stream()
                .filter(one -> one.ownership().equals(ownership))
                .toList();
    }

    /** Returns the key that the call would have if the mask had not changed its arguments. */
    private String unmaskedKey() {
        return key.replace(digest, Digests.ofList(callId, tool, arguments));
    }

    /** Notes the ledger record that the server has found for this call, and the idempotency key that goes with it. */
    void identify(String foundKey, String idempotencyKey) {
        ledgerKey = foundKey;
        guardedIdempotencyKey = idempotencyKey;
    }

    /** Returns the members that name this call in {@code guard.begin} and {@code guard.finish}. */
    JsonObject fields() {
        JsonObject fields = Trees.object("session_id", journal.sessionId, "run", ownership.fence(), "step", key);
        return Trees.with(fields, "agent", run.lane.agent(), "parent", run.lane.parent(), "call_id", callId);
    }

    /** Returns the members from which the server recognizes a call that an earlier attempt made. */
    JsonObject position() {
        return Trees.object("tool", tool, "plan", plan, "has_result", recordedResult != null);
    }

    /** Returns the member {@code replay} of a function's call inside an unguarded tool, which a later attempt executes again. */
    @Nullable
    JsonObject replayed() {
        List<RunningTool> enclosing = enclosing();
        return !isFunction || enclosing.isEmpty() || enclosing.stream().anyMatch(one -> one.ledgerKey() != null)
                ? null
                : Trees.object(
                        "is_own",
                        true,
                        "errors",
                        ownership.errors.count(key),
                        "task",
                        enclosing.get(0).key());
    }

    /** Returns the member {@code within}, which names the calls whose claims and approvals this one shares. */
    @Nullable
    JsonObject within() {
        List<RunningTool> enclosing = enclosing();
        if (enclosing.isEmpty()) {
            return null;
        }
        List<String> steps = enclosing.stream()
                .filter(RunningTool::isClaiming)
                .map(RunningTool::key)
                .toList();
        return Trees.object(
                "steps",
                steps,
                "plan",
                enclosing.get(0).plan(),
                "token",
                UUID.randomUUID().toString());
    }

    RunPausedException pause(String kind, String id) {
        return notePause(RunPausedException.of(kind, id, journal.sessionId, tool));
    }

    RunPausedException notePause(RunPausedException pause) {
        return OpenPauses.note(run, key, pause);
    }

    void restartTimer() {
        beganNanos = System.nanoTime();
    }

    /** Adds an event to the next commit, unless it is recorded already. */
    private RunEvent stage(String type, String suffix, JsonObject fields) {
        RunEvent event = run.event(type, key + "/" + suffix, Trees.with(fields, "call_id", callId))
                .describedBy(Trees.object("tool_name", tool))
                .after(key + "/called");
        if (!journal.log().has(event.key())) {
            unsent.add(event);
        }
        return event;
    }

    void stageError(Throwable error) {
        synchronized (journal) {
            String suffix = journal.log().errorKey(key).substring(key.length() + 1);
            stage("error", suffix, Trees.object("error", settings.maskedText(RunEvent.errorText(error))));
        }
    }

    /** Calls a fenced method. The staged events stay staged unless the method recorded them. */
    JsonObject commit(String method, JsonObject params) {
        Write write = ownership.write(unsent).calling(method, params);
        JsonObject response = isDirect && !ownership.isStarted() ? ownership.startWith(write) : ownership.commit(write);
        if (Trees.has(response, "recorded")) {
            unsent.clear();
        }
        return response;
    }

    /** Releases the claim that a request without a response may have got. Bufferable. */
    void abandon(OutcomeUnknown unanswered) {
        JsonObject params = Trees.with(fields(), "request", unanswered.transactionId());
        synchronized (journal) {
            try {
                journal.append(ownership.write(List.of()).calling("guard.abandon", params));
            } catch (StatehouseException failure) {
                unanswered.addSuppressed(failure);
            }
        }
    }

    /** Records the staged events and the tool's reads, with {@code guard.finish} if its parameters are given. Bufferable. */
    void append(@Nullable JsonObject finish) {
        Write write = ownership.write(unsent);
        unsent.clear();
        StepReads.Snapshot taken = reads.take();
        synchronized (journal) {
            journal.attachReads(write, taken);
            if (finish != null) {
                write.calling("guard.finish", finish);
            }
            if (isDirect && Trees.text(write.params, "outcome").equals("succeeded")) {
                ownership.completeWith(write);
            }
            journal.append(write);
        }
    }

    /** Returns the result that another worker has recorded for this same call, if any. */
    @Nullable
    ToolResult concurrentResult() {
        synchronized (journal) {
            journal.catchUp(false);
            RunEvent recorded = journal.log().get(key + "/result");
            return recorded == null ? null : recorded.result();
        }
    }

    /** Masks a result on its own, and then as the message in which the next request holds it. */
    JsonElement shownResult(Json content) {
        JsonObject part =
                Trees.object("type", "tool_call_response", "id", callId, "response", settings.masked(content));
        JsonObject message = settings.mask().message(Trees.object("role", "tool", "parts", List.of(part)));
        return Trees.objects(message, "parts").stream()
                .findFirst()
                .map(shown -> shown.get("response"))
                .orElse(JsonNull.INSTANCE);
    }

    ToolResult done(ToolResult result, @Nullable JsonObject finish) {
        JsonElement masked = shownResult(result.content());
        JsonObject part = Trees.object("type", "tool_call_response", "id", callId, "response", masked);
        JsonObject fields = Trees.object(
                "message", Trees.object("role", "tool", "parts", List.of(part)),
                "status", result.status().name().toLowerCase(Locale.ROOT),
                "masked", !masked.equals(Trees.of(result.content())));
        if (ledgerKey != null) {
            fields.addProperty("ledger", ledgerKey);
        }
        synchronized (journal) {
            stage(RunEvent.TOOL_RESULT, "result", fields)
                    .describedBy(Trees.object("duration_ms", millisSince(beganNanos)))
                    .after(journal.log().lastNested(key));
        }
        append(finish);
        return result;
    }
}
