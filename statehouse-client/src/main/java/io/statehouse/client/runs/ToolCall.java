package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Records one tool call, and hands it to {@link GuardedCall} if the tool has a guard. */
final class ToolCall {
    final Run run;
    final String tool;

    private final Settings settings;
    private final Journal journal;
    private final String callId;
    private final Json arguments;
    private final JsonElement shownArguments;
    private final String digest;
    private final @Nullable Guard guard;
    private final StepReads reads = new StepReads();

    /** The events that go into the next commit. */
    private final List<RunEvent> unsent = new ArrayList<>();

    private String key = "";
    private @Nullable Effect effect;
    private long beganNanos = System.nanoTime();

    ToolCall(Run run, String callId, String tool, Json arguments) {
        this.run = run;
        this.settings = run.settings;
        this.journal = run.journal;
        this.callId = callId;
        this.tool = tool;
        this.arguments = arguments;
        this.shownArguments = settings.masked(arguments);
        this.digest = Digests.ofList(callId, tool, shownArguments);
        this.guard = settings.guards().get(tool);
    }

    static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos) + 1;
    }

    ToolResult run(Consumer<Json> validator, Callable<Json> execute) throws Exception {
        if (run.replayer != null) {
            return replay(run.replayer, execute);
        }
        ToolResult recorded = open();
        if (recorded != null) {
            return recorded;
        }
        if (guard == null) {
            return runUnguarded(execute);
        }
        try {
            if (!Trees.of(arguments).isJsonObject()) {
                throw new IllegalArgumentException("they must be a JSON object");
            }
            validator.accept(arguments);
        } catch (IllegalArgumentException invalid) {
            return substitute("Not executed: invalid arguments: " + invalid.getMessage(), ToolResult.Status.ERROR);
        }
        effect = Effect.of(settings, guard, tool, new ToolArguments(arguments), Digests.ofList(journal.sessionId, key));
        return new GuardedCall(this, effect).run(execute);
    }

    private ToolResult replay(Replayer replayer, Callable<Json> execute) throws Exception {
        key = replayer.callKey(digest, Trees.object("call_id", callId, "name", tool, "arguments", shownArguments));
        if (guard != null || !replayer.enterLive(key, tool)) {
            return replayer.recordedOutcome(key, tool);
        }
        Json content = inside(execute);
        replayer.compareResult(key, tool, settings.masked(content));
        return new ToolResult(content, ToolResult.Status.OK);
    }

    /** Identifies the call. Returns its recorded result if the tool must not run again. */
    private @Nullable ToolResult open() {
        synchronized (journal) {
            boolean isOwnPlan = journal.returned.containsKey(journal.log().plan(digest));
            if (!journal.isLoaded()
                    || !isOwnPlan
                    || journal.log().has(journal.log().callKey(digest) + "/called")) {
                journal.catchUp(guard != null);
            }
            key = journal.log().callKey(digest);
            String plan = journal.log().plan(digest);
            RunEvent recorded = journal.log().get(key + "/result");
            // A different result would change the next request, and with it the call IDs that guards rely on.
            boolean isReplay = run.resumed != null || journal.returned.getOrDefault(plan, false);
            if (recorded != null && (guard != null || (isReplay && !recorded.isMasked()))) {
                return recorded.result();
            }
            stage(RunEvent.TOOL_CALLED, "called", Trees.object("name", tool, "arguments", shownArguments))
                    .after(plan);
            return null;
        }
    }

    private ToolResult runUnguarded(Callable<Json> execute) throws Exception {
        append(write());
        Json content;
        try {
            content = inside(execute);
        } catch (RunPausedException nested) {
            throw nested;
        } catch (Exception error) {
            stageError(error);
            append(write());
            throw error;
        }
        return done(new ToolResult(content, ToolResult.Status.OK), null);
    }

    /** Runs the tool or its reconcile function with this call as the thread's scope. */
    <T> T inside(Callable<T> body) throws Exception {
        String namespace = settings.calls().client().options().namespace();
        String unique = effect == null
                ? Digests.ofList(namespace, journal.sessionId, key)
                : Digests.ofList(namespace, effect.key(), effect.input());
        var info = new CallInfo(journal.sessionId, callId, tool, unique);
        return RunHooks.within(new RunningTool(key, info, reads, run.replayer), body);
    }

    String key() {
        return key;
    }

    void restartTimer() {
        beganNanos = System.nanoTime();
    }

    /** Adds an event to the next commit, unless it is recorded already. */
    RunEvent stage(String type, String suffix, JsonObject fields) {
        RunEvent event = RunEvent.of(type, key + "/" + suffix, run.lane, Trees.with(fields, "call_id", callId))
                .describedBy(Trees.object("tool_name", tool))
                .after(key + "/called");
        synchronized (journal) {
            if (!journal.log().has(event.key())
                    && unsent.stream().noneMatch(one -> one.key().equals(event.key()))) {
                unsent.add(event);
            }
        }
        return event;
    }

    void stageError(Throwable error) {
        synchronized (journal) {
            String suffix = journal.log().errorKey(key).substring(key.length() + 1);
            stage("error", suffix, Trees.object("error", settings.maskedText(RunEvent.errorText(error))));
        }
    }

    /** Returns a write of the staged events. */
    Write write() {
        return new Write(unsent);
    }

    /** Calls the write's method. Its events stay staged unless the method recorded them. */
    JsonObject commit(Write write) {
        synchronized (journal) {
            JsonObject response = journal.commit(write);
            if (Trees.has(response, "recorded")) {
                unsent.clear();
            }
            return response;
        }
    }

    /** Records a write with the tool's reads so far, buffering it if necessary. */
    void append(Write write) {
        unsent.clear();
        StepReads.Snapshot taken = reads.take();
        synchronized (journal) {
            journal.attachReads(write, taken);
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

    ToolResult substitute(String text, ToolResult.Status status) {
        return done(new ToolResult(Json.of(text), status), null);
    }

    /** Records the result, in one commit with {@code tools.finish} if its parameters are given. */
    ToolResult done(ToolResult result, @Nullable JsonObject finish) {
        JsonElement masked = settings.masked(result.content());
        JsonObject part = Trees.object("type", "tool_call_response", "id", callId, "response", masked);
        JsonObject fields = Trees.object(
                "message", Trees.object("role", "tool", "parts", List.of(part)),
                "status", result.status().name().toLowerCase(Locale.ROOT),
                "masked", !masked.equals(Trees.of(result.content())));
        if (effect != null) {
            fields.addProperty("ledger", effect.key());
        }
        synchronized (journal) {
            stage(RunEvent.TOOL_RESULT, "result", fields)
                    .describedBy(Trees.object("duration_ms", millisSince(beganNanos)))
                    .after(journal.log().lastNested(key));
        }
        Write write = write().unpausing(guard == null ? List.of() : List.of(key));
        append(finish == null ? write : write.calling("tools.finish", finish));
        return result;
    }
}
