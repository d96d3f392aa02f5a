package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A guarded call that no response has planned. It is a step inside the running tool, or else a run of its own. */
final class FunctionCall {
    /** Begins the session of a call outside any run. */
    static final String SESSION_PREFIX = "statehouse-call/";

    private final String name;
    private final Json arguments;
    private final List<OwnedGuard> guards;
    private final Supplier<Map<String, String>> labels;
    private final OwnedGuard owner;
    private final @Nullable RunningTool outer = RunningTool.current();
    private @Nullable ToolCall step;

    /**
     * @param guards the first one has a key, and its recorder records the call
     * @param labels returns the labels of a run of its own
     */
    FunctionCall(String name, Json arguments, List<OwnedGuard> guards, Supplier<Map<String, String>> labels) {
        this.name = name;
        this.arguments = arguments;
        this.guards = guards;
        this.labels = labels;
        this.owner = guards.get(0);
    }

    /**
     * @param check may refuse the call before anything is recorded
     * @param convert gets the result of {@code body}, or the stored one
     */
    <T> T run(Runnable check, Callable<Json> body, Function<Json, T> convert) throws Exception {
        try {
            check.run();
            return convert.apply(place(body));
        } catch (Exception error) {
            // An enclosing call of the same tool is the same call, so this one answers for its effect.
            if (outer != null && outer.isGuardedCallOf(name) && (step == null || !step.mayHaveUnrecordedEffect)) {
                outer.inner().markHarmless(error);
            }
            throw error;
        }
    }

    private Json place(Callable<Json> body) throws Exception {
        if (outer != null && (outer.run().rerun != null || isPartOfRun(outer))) {
            return call(open(outer.info().sessionId(), RunOptions.DEFAULT), body);
        }
        if (outer == null && Rerun.onThread() != null) {
            return call(open(SESSION_PREFIX + name, RunOptions.DEFAULT), body);
        }
        Run run = ownRun();
        Json content;
        try {
            run.ownership().acquire("new", null, true);
            content = call(run, body);
        } catch (CallRefusedException refusal) {
            run.complete();
            throw refusal;
        } catch (Exception | Error failure) {
            run.fail(failure);
            throw failure;
        }
        run.complete();
        return content;
    }

    /** The leftovers of a paused or failed attempt stay in it, where they are fenced. */
    private boolean isPartOfRun(RunningTool tool) {
        return owner.settings().isSameStore(tool.run().settings)
                && !tool.ownership().isCompleted();
    }

    private Json call(Run run, Callable<Json> body) throws Exception {
        String callId = Digests.of(Trees.of(arguments));
        // In a branch of its own, its pause stays open if a subagent of the same tool calls a model.
        step = new ToolCall(run.inBranch(callId), callId, name, arguments, guards, true);
        ToolResult result;
        try {
            result = step.run(new ValidatingTool() {
                @Override
                public Json validate(Json sent) {
                    return sent;
                }

                @Override
                public Json execute(Json validated) throws Exception {
                    return body.call();
                }
            });
        } catch (RunPausedException pause) {
            pause.stopsAgent = outer == null || !outer.inner().isOver();
            throw pause;
        }
        if (result.status() != ToolResult.Status.OK && result.status() != ToolResult.Status.REUSED) {
            Json content = result.content();
            throw new CallRefusedException(
                    result.status(), content.toJava() instanceof String text ? text : content.text(), null);
        }
        return result.content();
    }

    private Run open(String sessionId, RunOptions options) {
        return new Run(owner.settings(), owner.journals(), sessionId, options, null);
    }

    /** Equal calls get the same session and run in every client, and so the same approval. */
    private Run ownRun() {
        Settings settings = owner.settings();
        if (owner.guard().isOncePerRun()) {
            throw new GuardException(name + " runs once per run, but was called outside one;"
                    + " call it from a tool, through inCurrentRun on other threads, or give it a key");
        }
        Map<String, String> all = new HashMap<>(settings.labels());
        all.putAll(outer == null ? labels.get() : outer.ownership().info().labels());
        all.remove("agent");
        var unstarted = new RunInfo(
                "", "", settings.agent(), RunInfo.Status.RUNNING, all, Json.NULL, null, 1, null, null, 0, null);
        String key = Effect.keyOf(owner.guard(), name, new ToolArguments(arguments), unstarted);
        String entry = "call:" + name;
        String sessionId = SESSION_PREFIX + name + "/"
                + Digests.ofList(settings.agent(), all, entry, key, Digests.of(Trees.of(arguments)));
        Run run = open(sessionId, RunOptions.DEFAULT.labels(all).runId(runId(sessionId)));
        run.ownership().identifyBy(Trees.object("entry", entry));
        return run;
    }

    /** A run that has ended answers equal calls for as long as its approval and its result would last. */
    private String runId(String sessionId) {
        List<JsonObject> runs = owner.settings().calls().listRuns(Trees.object("session_id", sessionId));
        if (runs.isEmpty()) {
            return "1";
        }
        JsonObject last = runs.get(runs.size() - 1);
        Instant started = OffsetDateTime.parse(Trees.text(last, "started_at")).toInstant();
        Duration age = Duration.between(started, Instant.now());
        Guard guard = owner.guard();
        boolean isOver = List.of("completed", "cancelled").contains(Trees.text(last, "status"))
                && (age.compareTo(guard.approvalTimeToLive) > 0 || age.compareTo(guard.keep) > 0);
        String id = Trees.text(last, "id");
        return isOver ? Long.toString(Long.parseLong(id) + 1) : id;
    }
}
