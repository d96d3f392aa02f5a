package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.HoldContract.HoldInfo;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.RunContract.Recorded;
import io.statehouse.proto.agent.RunContract.SessionSeed;
import io.statehouse.proto.agent.Wire.Closed;
import io.statehouse.proto.agent.Wire.Inline;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Starting, acquiring and releasing runs.
 *
 * <p>A run is one outermost invocation of an agent, across pauses and crashes. One worker owns it at a time. Each
 * ownership is an attempt, whose random {@code invocation} token fences the attempts before it.
 */
public final class RunLifecycleContract {
    /** Begins the id of a run in which a subagent continues after its caller's run has completed. */
    public static final String BACKGROUND_PREFIX = "statehouse-background-";

    /** The limit on the JSON text of a run's context, and on that of its labels. */
    public static final int CONTEXT_BYTES_MAX = 64 << 10;

    /** The limit on the JSON text of the settings with which a run starts. */
    public static final int SETTINGS_BYTES_MAX = 256 << 10;

    /** The limit on the JSON text of a run's stored result. */
    public static final int RESULT_BYTES_MAX = 256 << 10;

    /** The limit on the queued runs of one session. */
    public static final int QUEUED_MAX = 32;

    public static final AgentMethod<AcquireRun, RunAcquisition> ACQUIRE =
            AgentMethod.of("runs.acquire", Access.WRITER, AcquireRun.class, RunAcquisition.class);
    public static final AgentMethod<ReleaseRun, RunRelease> RELEASE =
            AgentMethod.of("runs.release", Access.WRITER, ReleaseRun.class, RunRelease.class);
    public static final AgentMethod<RenewWorker, None> HEARTBEAT =
            AgentMethod.of("runs.heartbeat", Access.WRITER, RenewWorker.class, None.class);
    public static final AgentMethod<GetRun, RunInfo> GET =
            AgentMethod.of("runs.get", Access.READER, GetRun.class, RunInfo.class);
    public static final AgentMethod<ListRuns, RunPage> LIST =
            AgentMethod.of("runs.list", Access.READER, ListRuns.class, RunPage.class);

    private RunLifecycleContract() {}

    /** The state of a run. An abandoned run's owner has no lease, a parked run was abandoned three times, and a ready run waits only for a worker. */
    public enum RunStatus implements Word {
        RUNNING,
        PAUSED,
        READY,
        ABANDONED,
        COMPLETED,
        FAILED,
        SUPERSEDED,
        PARKED,
        CANCELLED
    }

    /** The status in which an attempt leaves its run. {@code ready} hands it back for another worker. */
    public enum ReleaseStatus implements Word {
        COMPLETED,
        FAILED,
        PAUSED,
        READY
    }

    /** The kind of an invocation: a new message, a continuation by the framework, or an explicit resume. */
    public enum AcquireMode implements Word {
        NEW,
        CONTINUE,
        RESUME
    }

    /** The runs that a new run supersedes: those of its agent, or all in its session. */
    public enum SupersedeScope implements Word {
        AGENT,
        SESSION
    }

    /** The effect of a new message on a paused run. {@code queue} needs {@code on_running}. */
    public enum OnMessage implements Word {
        SUPERSEDE,
        REFUSE,
        QUEUE
    }

    /** The treatment of a new message while a run is running or queued. Without one, both run at once. */
    public enum OnRunning implements Word {
        QUEUE,
        REFUSE,
        INTERRUPT
    }

    /** The answer to {@code runs.acquire}. The caller owns the run only if it is {@code started} or {@code acquired}. */
    public enum AcquireVerdict implements Word {
        STARTED,
        ACQUIRED,
        WAIT,
        PAUSED,
        SUPERSEDED,
        CANCELLED,
        SKIPPED,
        QUEUED,
        COMPLETED
    }

    /**
     * The description of an invocation. {@code input}, {@code history} and {@code instructions} are digests, by which a
     * later invocation finds the run. {@code agent} is required, except in the mode {@code resume}. No other
     * {@code entry} point may continue the run; one that {@code is_inferred} only restricts polling workers. {@code request} is
     * the digest of the caller's input, to which the run's id is bound. {@code settings} are what the run starts with,
     * and {@code queued_settings} replace them if it must wait. {@code input_messages} are the digests of the messages in
     * {@code input}. They tell a repeated message from a new one if an unanswered one precedes it.
     */
    public record RunSpec(
            @NotEmpty @Nullable String agent,
            @Nullable Map<String, String> labels,
            @Nullable RawJson context,
            @Nullable String version,
            @Nullable String input,
            @Nullable String history,
            @Nullable String instructions,
            @Nullable SupersedeScope supersede,
            @Nullable OnMessage onMessage,
            @Nullable OnRunning onRunning,
            @NotEmpty @Nullable String entry,
            @Nullable Boolean isInferred,
            @NotEmpty @Nullable String request,
            @Nullable RawJson settings,
            @Nullable RawJson queuedSettings,
            @Nullable List<String> inputMessages) {}

    /** An answer to an interrupt. {@code question} identifies the interrupt in the framework's terms. */
    @Closed
    public record RunAnswer(
            @NotEmpty String digest, @Nullable String question) {}

    /** One attempt of a run. */
    @Closed
    public record RunFence(@NotEmpty String id, @NotEmpty String invocation) {}

    /**
     * The run on whose behalf events are recorded. With {@code start}, their commit creates it. With {@code tool}, they
     * precede a call of that unguarded tool, and only a hold or a stop refuses them. Otherwise it is a fence.
     * {@code agent} is the subagent that makes the request. A request that a hold refused is recorded by repeating it with
     * the hold's scope in {@code held_by}. A request that {@code is_in_guarded_call} passes a stop, so that the call can finish.
     */
    @Closed
    public record RecordingRun(
            @NotEmpty String id,
            @NotEmpty String invocation,
            @Nullable RunStart start,
            @Nullable String tool,
            @Nullable String agent,
            @NotEmpty @Nullable String heldBy,
            @Nullable Boolean isInGuardedCall) {}

    /** A new run. With {@code force}, it starts even if an unfinished run should be continued instead. */
    @Closed
    public record RunStart(
            @Inline RunSpec spec,
            @NotEmpty String worker,
            @Max(LeaseContract.DURATION_MAX_MS) long leaseMs,
            @Nullable Boolean force) {}

    /**
     * Takes over the run that an invocation continues, or starts one. With {@code is_named}, only {@code id} selects it.
     * With {@code if_ready}, a named run is skipped unless {@code runs.poll} would offer it. With {@code answer}, an
     * {@code id} that names no run identifies that answer, and selects the run that received it or waits for it. After the verdict
     * {@code queued}, the caller renews its lease and repeats the request with that run's {@code id} and {@code is_waiting}. It is
     * {@code skipped} if another worker has taken the run. With {@code accepts_result}, a run that has stored its result is not
     * acquired, and the verdict is {@code completed}.
     */
    public record AcquireRun(
            @NotEmpty String sessionId,
            @NotEmpty String id,
            @Nullable Boolean isNamed,
            AcquireMode mode,
            @Inline RunSpec spec,
            @NotEmpty String worker,
            @NotEmpty String invocation,
            @Max(LeaseContract.DURATION_MAX_MS) long leaseMs,
            @Nullable SessionSeed create,
            @Max(LeaseContract.DURATION_MAX_MS) @Nullable Long waitMs,
            @Nullable Boolean ifReady,
            @Nullable RunAnswer answer,
            @Nullable Boolean isWaiting,
            @Nullable Boolean acceptsResult) {}

    /** The pause of a guarded call in another session, as {@code guard.begin} reported it. */
    @Closed
    public record AwaitedCall(
            GuardContract.GuardPauseKind kind, @NotEmpty String id) {}

    /**
     * Ends an attempt. {@code record} is written even if the attempt no longer owns the run. A paused run also {@code awaits} the
     * calls that its threads have made as runs of their own. A completed run may store a {@code result} for later deliveries of its
     * input. A failed one names in {@code unhandled} the steps whose safe errors have ended it, which a retry executes again.
     */
    public record ReleaseRun(
            @NotEmpty String sessionId,
            @NotEmpty String id,
            @NotEmpty String invocation,
            ReleaseStatus status,
            @Nullable String error,
            @Nullable List<AwaitedCall> awaits,
            @Nullable RawJson result,
            @Nullable List<String> unhandled,
            @Nullable RecordEvents record) {}

    /** Renews the lease under which a worker owns all its runs. */
    public record RenewWorker(
            @NotEmpty String worker,
            @Max(LeaseContract.DURATION_MAX_MS) long leaseMs) {}

    /** Reads a run with its input. */
    public record GetRun(
            @NotEmpty String sessionId, @NotEmpty String id) {}

    /**
     * Lists the runs of a session, oldest first, or the unfinished runs of the namespace in no particular order. A page
     * may be empty before {@code next} is null.
     */
    public record ListRuns(
            @NotEmpty @Nullable String sessionId,
            @Nullable String agent,
            @Nullable RunStatus status,
            @Max(1_000) @Nullable Long limit,
            @Nullable String after) {}

    /**
     * A run. {@code owner} is the worker of a running run. Only {@code runs.get} returns the user messages in {@code input}, and
     * the granted approvals whose calls the run has not reached. Only that method and {@code runs.acquire} return {@code settings},
     * and {@code undelivered_calls}: the keys of the strict calls that earlier attempts have claimed, that may have taken effect,
     * and whose results the run has not received.
     * A paused run that {@code is_queued} waits for its turn.
     */
    public record RunInfo(
            String id,
            String sessionId,
            String agent,
            RunStatus status,
            Map<String, String> labels,
            RawJson context,
            @Nullable String version,
            long attempt,
            @Nullable String owner,
            String startedAt,
            String updatedAt,
            @Nullable String error,
            @Omitted @Nullable List<RawJson> input,
            long crashes,
            @Omitted @Nullable HoldInfo hold,
            @Omitted @Nullable RunCancellation cancellation,
            @Omitted @Nullable String entry,
            @Omitted @Nullable RawJson settings,
            @Omitted @Nullable List<String> unusedApprovals,
            @Omitted @Nullable List<String> undeliveredCalls,
            @Omitted @Nullable Boolean isQueued) {}

    /** The person who cancelled a run, and the reason. With {@code is_stop}, {@code runs.stop} or a later message did. */
    public record RunCancellation(
            @Nullable String by,
            @Nullable String reason,
            @Omitted @Nullable Boolean isStop) {}

    /**
     * The response to {@code runs.acquire}. {@code previous} is the status that an acquired run had before. {@code answered} is
     * present if the answer was delivered before, and has the {@code question} of that delivery. With
     * {@code follows_cut_off}, the previous turn was cancelled or abandoned, and its worker may still write the history. The
     * verdict {@code completed} has the stored {@code result}.
     */
    public record RunAcquisition(
            AcquireVerdict verdict,
            @Omitted @Nullable RunInfo run,
            @Omitted @Nullable RunStatus previous,
            @Omitted @Nullable PausedCall pause,
            @Omitted @Nullable String answered,
            @Omitted @Nullable Boolean followsCutOff,
            @Omitted @Nullable RawJson result) {}

    /** The tool call at which a run waits. {@code ref} is the id of the approval or the key of the tool call. */
    public record PausedCall(PauseKind kind, String ref, String tool, RawJson arguments) {}

    /** The response to {@code runs.release}. {@code released} is false if the attempt no longer owned the run. */
    public record RunRelease(
            boolean released, @Omitted @Nullable Recorded recorded) {}

    /** A page of runs. */
    public record RunPage(List<RunInfo> runs, @Nullable String next) {}
}
