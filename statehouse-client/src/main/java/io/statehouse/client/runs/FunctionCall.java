package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseException.Refused;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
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

    private static final String FIRST_RUN = "1";

    private final String name;
    private final Json arguments;
    private final List<OwnedGuard> guards;
    private final Supplier<Map<String, String>> labels;
    private final OwnedGuard owner;
    private final @Nullable RunningTool outer = RunningTool.current();
    private @Nullable ToolCall step;

    /** Null for a {@link GuardedFunction}. */
    private @Nullable DeclaredCall declared;

    /** The run that a server has acquired for this call. */
    private @Nullable Run served;

    /** The arguments with the notes that the server has chosen. */
    private Json approved;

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
        this.approved = arguments;
    }

    /** Returns a call with the function's guard, and those of its name that no enclosing call of that name has applied. */
    static FunctionCall of(OwnedGuard owner, String name, Json arguments, Supplier<Map<String, String>> labels) {
        RunningTool outer = RunningTool.current();
        List<OwnedGuard> guards = new ArrayList<>(List.of(owner));
        Guard named = owner.settings().guards().get(name);
        if (named != null) {
            var own = new OwnedGuard(owner.settings(), owner.journals(), named);
            if (RunningTool.outward(outer).stream()
                    .noneMatch(one -> one.isGuardedCallOf(name) && one.guards().contains(own))) {
                guards.add(own);
            }
        }
        guards.addAll(RunningTool.guardsAround(outer, name));
        return new FunctionCall(name, arguments, guards.stream().distinct().toList(), labels);
    }

    static Json declared(
            Settings settings,
            Journals journals,
            DeclaredCall given,
            @Nullable Run served,
            GuardedFunction.Body<Json, Json> body)
            throws Exception {
        var owner = new OwnedGuard(settings, journals, given.guard().strict());
        FunctionCall call = of(owner, given.function(), given.compared(), given::labels);
        call.declared = given;
        call.served = served;
        List<Json> own = new ArrayList<>();
        return call.invoke(
                () -> {
                    own.add(body.apply(call.approved));
                    return own.get(0);
                },
                content -> own.isEmpty() ? given.requireResult(content) : own.get(0));
    }

    /** Like {@link #run}, for a call that the application makes. */
    <T> T invoke(Callable<Json> body, Function<Json, T> convert) throws Exception {
        // Only these calls can hold the claim under which this one runs.
        List<InnerCalls> holders = RunningTool.outward(outer).stream()
                .filter(one -> one.isGuardedCallOf(name))
                .map(RunningTool::inner)
                .toList();
        holders.forEach(InnerCalls::enter);
        try {
            return run(() -> Rerun.requireReal(name, outer), body, convert);
        } finally {
            holders.forEach(InnerCalls::leave);
        }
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
        if (served != null) {
            if (!sessionId(allLabels()).equals(served.ownership().info().sessionId())) {
                throw new RunNotRestorableException(
                        name + " now has another key or other labels than when it was called;"
                                + " derive both from its arguments, or repeat the call from the application");
            }
            return call(served, false, body);
        }
        if (outer != null && (outer.run().rerun != null || isPartOfRun(outer))) {
            return call(open(outer.info().sessionId(), RunOptions.DEFAULT), false, body);
        }
        if (outer == null && Rerun.onThread() != null) {
            return call(open(SESSION_PREFIX + name, RunOptions.DEFAULT), false, body);
        }
        if (owner.guard().isOncePerRun()) {
            throw new GuardException(name + " runs once per run, but was called outside one;"
                    + " call it from a tool, through inCurrentRun on other threads, or give it a key");
        }
        Map<String, String> all = allLabels();
        String sessionId = sessionId(all);
        Run first = ownRun(sessionId, FIRST_RUN, all);
        try {
            return callAlone(first, true, body);
        } catch (Refused refusal) {
            if (first.ownership().isStarted()) {
                throw refusal;
            }
            // The session has a run that must be continued or followed.
            return callAlone(ownRun(sessionId, runId(sessionId), all), false, body);
        }
    }

    private Json callAlone(Run run, boolean isDirect, Callable<Json> body) throws Exception {
        Json content;
        try {
            if (!isDirect) {
                run.ownership().acquire("new", null, true);
            }
            content = call(run, isDirect, body);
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

    private Json call(Run run, boolean isDirect, Callable<Json> body) throws Exception {
        String callId = Digests.of(Trees.of(arguments));
        // In a branch of its own, its pause stays open if a subagent of the same tool calls a model.
        step = new ToolCall(run.inBranch(callId), callId, name, arguments, guards, true);
        step.isDirect = isDirect;
        if (declared != null) {
            Map<String, String> added = new HashMap<>(declared.labels());
            added.entrySet().removeAll(run.ownership().info().labels().entrySet());
            step.addedLabels = added;
            // A served call has the notes of its first caller, which must not replace those of a later attempt.
            step.hasCallersNotes = served == null && !declared.notes().isEmpty();
        }
        ToolResult result;
        try {
            result = step.run(new ValidatingTool() {
                @Override
                public Json validate(Json sent) {
                    return declared == null ? sent : declared.arguments();
                }

                @Override
                public Json execute(Json validated) throws Exception {
                    approved = validated;
                    return body.call();
                }
            });
        } catch (RunPausedException pause) {
            pause.stopsAgent = outer == null || !outer.inner().isOver();
            throw declared == null || outer != null
                    ? pause
                    : pause.pending(
                            name, isServed(), owner, run.ownership().info().id());
        }
        if (result.status() != ToolResult.Status.OK && result.status() != ToolResult.Status.REUSED) {
            Json content = result.content();
            throw new CallRefusedException(
                    result.status(), content.toJava() instanceof String text ? text : content.text(), null);
        }
        if (step.hasMaskedResult) {
            if (declared != null) {
                throw new ResultUnavailableException(GuardedFunction.UNAVAILABLE + "the mask has changed it", null);
            }
            Journals.warnOnce(
                    "masked " + name,
                    name + " returned the masked result of an earlier call; return an ID instead of a secret");
        }
        return result.content();
    }

    private Run open(String sessionId, RunOptions options) {
        return new Run(owner.settings(), owner.journals(), sessionId, options, null);
    }

    /** Equal calls get the same session and run in every client, and so the same approval. */
    private Run ownRun(String sessionId, String runId, Map<String, String> all) {
        RunOptions options = RunOptions.DEFAULT.labels(all).runId(runId);
        Run run = open(sessionId, declared != null && isServed() ? options.settings(declared.settings()) : options);
        run.ownership().identifyBy(Trees.object("entry", entry()));
        return run;
    }

    private Map<String, String> allLabels() {
        Map<String, String> all = new HashMap<>(owner.settings().labels());
        all.putAll(outer == null ? Map.of() : outer.ownership().info().labels());
        all.putAll(outer == null || declared != null ? labels.get() : Map.of());
        all.remove("agent");
        return all;
    }

    private String sessionId(Map<String, String> all) {
        String agent = owner.settings().agent();
        var unstarted =
                new RunInfo("", "", agent, RunInfo.Status.RUNNING, all, Json.NULL, null, 1, null, null, 0, null);
        String key = Effect.keyOf(owner.guard(), name, new ToolArguments(arguments), unstarted);
        return SESSION_PREFIX + name + "/" + Digests.ofList(agent, all, entry(), key, Digests.of(Trees.of(arguments)));
    }

    private String entry() {
        return (isServed() ? DeclaredCall.SERVED_PREFIX : "call:") + name;
    }

    /** A worker must get the exact arguments, so a call with a secret or a very large one waits for its caller. */
    private boolean isServed() {
        return declared != null
                && declared.isServed()
                && declared.settings().storable(owner.settings().mask()).lost().isEmpty();
    }

    /** A run that has ended answers equal calls for as long as its approval and its result would last. */
    private String runId(String sessionId) {
        List<JsonObject> runs = owner.settings().calls().listRuns(Trees.object("session_id", sessionId));
        if (runs.isEmpty()) {
            return FIRST_RUN;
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
