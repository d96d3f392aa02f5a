package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseException;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request of an agent in a session. A framework binding passes each model call and tool call through it, and ends it
 * with {@link #complete} or {@link #fail}. A request that a tool makes in its own session is part of that tool's run.
 */
public final class Run {
    final Settings settings;
    final Journals journals;
    final Lane lane;

    /** Empty outside {@link #inBranch}. */
    final String branch;

    final @Nullable ActiveRerun rerun;

    /** The tool that made this request, in any session. */
    final @Nullable RunningTool enclosing;

    /** Whether this request has no recorder of its own, like that of a summarizer or of a model that a tool calls. */
    final boolean isAside;

    /** The message of this request before the framework added to it; empty if the binding does not know it. */
    final AtomicReference<String> ownText;

    private final String sessionId;
    private final Set<String> directTools;
    private final AtomicBoolean isResuming;

    /** The trace in which the request began, since a stream continues on threads that have none. */
    private final @Nullable String traceId;

    /** Null if each step finds its ownership in {@link #inferredRuns}. */
    private final @Nullable Ownership ownership;

    private final @Nullable InferredRuns inferredRuns;
    private final InferredRuns.@Nullable Inferred inferred;

    /** @param inferredRuns null if the binding ends the run itself */
    Run(
            Settings settings,
            Journals journals,
            String sessionId,
            RunOptions options,
            @Nullable InferredRuns inferredRuns) {
        this.settings = settings;
        this.journals = journals;
        this.sessionId = sessionId;
        this.directTools = ConcurrentHashMap.newKeySet();
        this.ownText = new AtomicReference<>("");
        this.inferredRuns = inferredRuns;
        this.inferred = null;
        this.branch = "";
        this.isAside = false;
        this.traceId = ActiveTrace.id();
        this.isResuming = new AtomicBoolean(options.isResuming);
        RunningTool tool = RunningTool.current();
        this.enclosing = tool;
        this.rerun = tool != null && tool.run().rerun != null ? tool.run().rerun : Rerun.active(sessionId);
        if (tool != null && tool.info().sessionId().equals(sessionId) && settings.isSameStore(tool.run().settings)) {
            this.lane = new Lane(settings.agent(), tool.key());
            this.ownership = tool.ownership();
        } else {
            this.lane = new Lane(settings.agent(), null);
            boolean isInferred = inferredRuns != null && rerun == null;
            this.ownership = isInferred ? null : new Ownership(settings, journals.get(sessionId), options);
        }
    }

    /** Creates a view of {@code request} for a branch, or for one step of an inferred run. */
    private Run(Run request, String branch, InferredRuns.@Nullable Inferred inferred) {
        this(request, branch, inferred, request.lane, request.isAside);
    }

    private Run(Run request, String branch, InferredRuns.@Nullable Inferred inferred, Lane lane, boolean isAside) {
        this.isAside = isAside;
        this.traceId = request.traceId;
        this.settings = request.settings;
        this.journals = request.journals;
        this.sessionId = request.sessionId;
        this.directTools = request.directTools;
        this.ownText = lane.equals(request.lane) ? request.ownText : new AtomicReference<>("");
        this.inferredRuns = request.inferredRuns;
        this.inferred = inferred;
        this.isResuming = request.isResuming;
        this.branch = branch;
        this.enclosing = request.enclosing;
        this.rerun = request.rerun;
        this.lane = lane;
        this.ownership = inferred == null ? request.ownership : inferred.ownership;
    }

    /**
     * {@return a request that the current tool makes without a recorder of its own, or empty outside a tool} It is recorded
     * and guarded as a subagent of the tool's run.
     */
    public static Optional<Run> ofEnclosingRecorder() {
        return Optional.ofNullable(RunningTool.current())
                .map(tool -> new Run(
                        tool.run().settings, tool.run().journals, tool.info().sessionId(), RunOptions.DEFAULT, null))
                .map(run -> new Run(run, "", null, run.lane, true));
    }

    /**
     * {@return a request that is made for this one outside its main loop and its tools, such as that of a summarizer} It is
     * recorded and charged, and is no part of the run's input or identity. This request must come from {@link Recorder#open}.
     */
    public Run aside() {
        if (ownership == null) {
            throw new IllegalStateException("an inferred run has no calls outside its loop; use Recorder.open");
        }
        return new Run(
                this,
                Lane.ASIDE,
                null,
                new Lane(lane.agent(), Objects.requireNonNullElse(lane.parent(), Lane.ASIDE)),
                true);
    }

    /** {@return false if this request must bypass the recorder: in a rerun of a recording from 0.2, which left it out} */
    public boolean isRecorded() {
        return !isAside || rerun == null || rerun.hasRuns();
    }

    /**
     * Notes the user's own text. If the framework adds to it, as retrieval does, resuming and rerunning send this text.
     * A {@linkplain RunOptions#runId run ID} is bound to it.
     *
     * @param text the message as the application passed it
     */
    public void startsWith(String text) {
        ownText.set(text);
        if (ownership != null && lane.parent() == null) {
            ownership.prompt = text;
        }
    }

    /** {@return whether {@link #awaitTurn} may block} */
    public boolean takesTurns() {
        return ownership != null
                && lane.parent() == null
                && rerun == null
                && !ownership.options.isResuming
                && Set.of("queue", "interrupt").contains(settings.onMessage());
    }

    /**
     * Waits for the session's earlier runs, if the recorder queues messages or interrupts. Call it before loading the history.
     *
     * @param prompt the request as the application made it, from which a server starts the run if this caller leaves
     * @throws SessionBusyException if the queue is full
     * @throws RunLostException if the run was stopped or left to a server meanwhile
     */
    public void awaitTurn(ModelRequest prompt) {
        if (takesTurns() && MaskedRequest.endsWithUser(prompt)) {
            ownership().identifyBy(QueuedPrompt.describe(ownership(), prompt));
            ownership().acquire("new", null, true);
        }
    }

    /**
     * {@return a view for the steps of one of several conversations that the agent holds in this run at once} A branch gets
     * no other branch's response unless its request is identical.
     *
     * @param name the same in every attempt, such as the path of a graph's node
     */
    public Run inBranch(String name) {
        return new Run(this, name, inferred);
    }

    /**
     * Declares that a tool's result ends the turn without another model call.
     *
     * @param tool the tool's name
     */
    public void returnsDirectly(String tool) {
        directTools.add(tool);
    }

    /** {@return whether this run is part of a {@link Rerun}, in which no tool may run outside {@link #callTool}} */
    public boolean isRerun() {
        return rerun != null;
    }

    /** {@return the names of the tools that this run's recorder, or that of an enclosing run, guards} */
    public Set<String> guardedTools() {
        Set<String> names = new HashSet<>(settings.guards().keySet());
        if (enclosing != null) {
            RunningTool caller = enclosing;
            caller.run().guardedTools().stream()
                    .filter(name -> !caller.isGuardedCallOf(name))
                    .forEach(names::add);
        }
        return names;
    }

    /**
     * {@return a model call that has not begun}
     *
     * @param request the request as it will be sent
     */
    public ModelCall modelCall(ModelRequest request) {
        return new ModelCall(step(MaskedRequest.endsWithUser(request)), request);
    }

    /**
     * Runs a tool, unless its guard or its recorded result prevents that.
     *
     * @param callId the ID that the model gave the call; empty if it gave none
     * @param tool the tool's name
     * @param arguments the arguments, as in the model's response
     * @param validator throws {@link IllegalArgumentException} if the tool would reject the arguments; used only for
     *     guarded tools, so that a call with invalid arguments is rejected before it is claimed
     * @param execute runs the tool and returns the value for the model; throws {@link ErrorResultException} for an error
     *     result
     * @return the tool's result, or a substitute
     * @throws RunPausedException if the call, or one inside it, waits for an approval or its outcome is unknown
     * @throws RunLostException if another worker has taken over; the tool was not run
     * @throws StatehouseException if a guard cannot be enforced; the tool was not run
     * @throws Exception if an unguarded tool throws
     */
    public ToolResult callTool(
            String callId, String tool, Json arguments, Consumer<Json> validator, Callable<Json> execute)
            throws Exception {
        return callTool(callId, tool, arguments, new ValidatingTool() {
            @Override
            public Json validate(Json sent) {
                validator.accept(sent);
                return sent;
            }

            @Override
            public Json execute(Json validated) throws Exception {
                return execute.call();
            }
        });
    }

    /**
     * Like {@link #callTool(String, String, Json, Consumer, Callable)}, for a tool whose schema adds defaults.
     *
     * @param callId the ID that the model gave the call; empty if it gave none
     * @param tool the tool's name
     * @param arguments the arguments, as in the model's response
     * @param body validates the arguments and runs the tool
     * @return the tool's result, or a substitute
     * @throws Exception if the call pauses, a guard cannot be enforced or an unguarded tool throws
     */
    public ToolResult callTool(String callId, String tool, Json arguments, ValidatingTool body) throws Exception {
        Run step = step(false);
        step.beginStep();
        try {
            return new ToolCall(step, callId, tool, arguments, step.guards(tool), false).run(body);
        } finally {
            step.endStep(false, null);
        }
    }

    /**
     * Requests the approval that a planned call needs, if any, without running it. A framework that runs calls one after
     * another uses this for the calls behind a pause, so that a person can decide them together.
     *
     * @param callId the ID that the model gave the call
     * @param tool the tool's name
     * @param arguments the arguments, as in the model's response
     * @param validator as {@link ValidatingTool#validate}
     */
    public void requestApproval(String callId, String tool, Json arguments, UnaryOperator<Json> validator) {
        Run step = step(false);
        step.beginStep();
        try {
            new ToolCall(step, callId, tool, arguments, step.guards(tool), false).requestApproval(validator);
        } finally {
            step.endStep(false, null);
        }
    }

    /**
     * {@return the result to insert for an earlier tool call that the conversation's history holds without one} It changes once
     * the outcome is known. Empty in a rerun of a recording that has no runs, whose requests had no such results.
     *
     * @param callId the ID that the model gave the call
     * @param tool the tool's name
     */
    public Optional<Json> missingResult(String callId, String tool) {
        if (rerun != null) {
            return rerun.missingResult(lane, callId);
        }
        Journal journal = ownership == null ? journals.get(sessionId) : ownership.journal;
        synchronized (journal) {
            journal.catchUp(false);
            return Optional.of(DanglingCalls.of(journals, settings, journal, callId, tool));
        }
    }

    /**
     * Notes the answer that the caller gets. If it differs from the last model response, it is recorded for followers when
     * the run completes.
     *
     * @param text the answer's text
     */
    public void noteResult(String text) {
        if (ownership != null && lane.parent() == null) {
            ownership.result = text;
        }
    }

    /**
     * Ends the request after it has returned its answer. The run stays paused if a pause was caught and is still open.
     *
     * @throws RunNotRestorableException if the run has skipped a {@link DeclaredCall} that an earlier attempt had begun
     * @throws StatehouseException if that cannot be checked, or if the recorder is strict and the run's end cannot be stored
     */
    public void complete() {
        if (ownership != null && lane.parent() == null && !ownership.isServed()) {
            ownership.complete();
        }
    }

    /**
     * Ends the request after an exception, a pause or a cancellation. The run can be resumed.
     *
     * @param error the cause
     */
    public void fail(Throwable error) {
        if (ownership != null && lane.parent() == null && !ownership.isServed()) {
            ownership.releaseQuietly(error);
        }
    }

    /** Makes the worker end the run if the binding loses this object without ending it. */
    Run releasedWhenUnreachable() {
        if (lane.parent() == null) {
            // Every view of this object refers to the same set.
            var handle = new WeakReference<>(directTools);
            ownership().droppedWhen(() -> handle.refersTo(null));
        }
        return this;
    }

    /** Returns whether to hand the run back instead of making a step. Inside a tool, that would interrupt the tool. */
    boolean mustHandBack() {
        return enclosing == null && lane.parent() == null && ownership().isDraining();
    }

    /** Returns the outermost request of this one's run. */
    Run outermost() {
        return new Run(this, "", inferred, new Lane(ownership().settings.agent(), null), false);
    }

    boolean isInGuardedCall() {
        return RunningTool.outward(enclosing).stream().anyMatch(RunningTool::isClaiming);
    }

    /** Returns the stop that applies to the next step. The steps inside a guarded call finish, like that call. */
    StopSignal stop() {
        return isInGuardedCall() ? new StopSignal() : ownership().stop;
    }

    Ownership ownership() {
        return Objects.requireNonNull(ownership);
    }

    boolean isSameLane(Run other) {
        return ownership().equals(other.ownership()) && lane.equals(other.lane) && branch.equals(other.branch);
    }

    /** Returns the guards that this recorder and the enclosing ones have for a tool, nearest first. */
    List<OwnedGuard> guards(String tool) {
        Optional<OwnedGuard> own = ownGuard(tool);
        List<OwnedGuard> guards = Stream.concat(own.stream(), RunningTool.guardsAround(enclosing, tool).stream())
                .distinct()
                .toList();
        if (!guards.isEmpty() && !settings.isSameStore(guards.get(0).settings())) {
            throw new GuardException(tool + " is guarded by an enclosing run in another namespace or cluster;"
                    + " give the recorder of " + settings.agent() + " its own guard");
        }
        return guards;
    }

    Optional<OwnedGuard> ownGuard(String tool) {
        return Optional.ofNullable(settings.guards().get(tool)).map(guard -> new OwnedGuard(settings, journals, guard));
    }

    boolean hasReturnedDirectly(Log log, RunEvent response) {
        return response.callDigests().stream()
                .map(call -> log.callKey(call, response.key()))
                .allMatch(call -> {
                    RunEvent called = log.get(call + "/called");
                    return called != null && directTools.contains(called.text("name")) && log.has(call + "/result");
                });
    }

    RunEvent event(String type, String key, JsonObject fields) {
        if (!branch.isEmpty() && type.startsWith("llm_")) {
            fields.addProperty("branch", branch);
        }
        String trace = traceId == null ? ActiveTrace.id() : traceId;
        // Of a large payload, the server's totals read only the leading members.
        JsonObject all = trace == null ? fields : Trees.merge(Trees.object("trace_id", trace), fields);
        return RunEvent.of(type, key, lane, ownership().info().id(), all);
    }

    void beginStep() {
        if (inferred != null) {
            inferred.beginStep();
        }
    }

    void endStep(boolean isLast, @Nullable Throwable error) {
        if (inferred != null) {
            inferred.endStep(isLast, error);
        }
    }

    private Run step(boolean startsTurn) {
        if (ownership != null || inferredRuns == null) {
            return this;
        }
        RunOptions options = isResuming.getAndSet(false) ? RunOptions.DEFAULT.resuming() : RunOptions.DEFAULT;
        return new Run(this, branch, inferredRuns.next(this, sessionId, options, startsTurn));
    }
}
