package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.RunContract.Recorded;
import io.statehouse.proto.agent.RunLifecycleContract.RunFence;
import io.statehouse.proto.agent.ToolContract.ToolOutcome;
import io.statehouse.proto.agent.Wire.Closed;
import io.statehouse.proto.agent.Wire.Inline;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The server's decision on a guarded tool call of a run: its identity, its approval, its claim and its reconciliation. */
public final class GuardContract {
    public static final long APPROVAL_TTL_MAX_MS = 365 * LeaseContract.DURATION_MAX_MS;

    /** The limit on the JSON text of a recorded error. */
    public static final int RAISED_BYTES_MAX = 16 << 10;

    public static final AgentMethod<BeginGuard, GuardDecision> BEGIN =
            AgentMethod.of("guard.begin", Access.WRITER, BeginGuard.class, GuardDecision.class);
    public static final AgentMethod<FinishGuard, GuardFinished> FINISH =
            AgentMethod.of("guard.finish", Access.WRITER, FinishGuard.class, GuardFinished.class);
    public static final AgentMethod<AbandonGuard, GuardAbandoned> ABANDON =
            AgentMethod.of("guard.abandon", Access.WRITER, AbandonGuard.class, GuardAbandoned.class);
    public static final AgentMethod<GetGuardResult, GuardResult> RESULT =
            AgentMethod.of("guard.result", Access.READER, GetGuardResult.class, GuardResult.class);

    private GuardContract() {}

    /** The next action of the caller of {@code guard.begin}. After the last three, it repeats the request. */
    public enum GuardVerdict implements Word {
        EXECUTE,
        REUSE,
        REFUSE,
        PAUSE,
        WAIT,
        RECONCILE,
        REVISE
    }

    /** The status of the tool result that reports a refusal to the model. */
    public enum RefusalStatus implements Word {
        REJECTED,
        CONFLICT,
        ERROR
    }

    /** The reason why a guarded call pauses. */
    public enum GuardPauseKind implements Word {
        APPROVAL,
        OUTCOME_UNKNOWN,
        HOLD
    }

    /** The answer of an application's {@code reconcile} function. */
    public enum FindingOutcome implements Word {
        SUCCEEDED,
        NOT_DONE,
        UNKNOWN
    }

    /** A tool call in a run. {@code step} is its event key, and {@code parent} that of the enclosing tool call. */
    public record GuardedStep(
            @NotEmpty String sessionId,
            RunFence run,
            @NotEmpty String agent,
            @Nullable String parent,
            @NotEmpty String step,
            String callId) {}

    /** A business key. {@code name} is its masked ledger key, and {@code sha256} the hash of the unmasked one. */
    @Closed
    public record BusinessKey(
            @NotEmpty String name, @NotEmpty String sha256) {}

    /** A validated argument that the model did not send. {@code path} is an array of member names and indices. */
    @Closed
    public record DefaultArgument(RawJson path, RawJson value) {}

    /** An argument that guard functions receive as a type that JSON lacks, such as {@code decimal} or {@code bigint}. */
    @Closed
    public record TypedArgument(RawJson path, @NotEmpty String type) {}

    /**
     * An earlier call whose unknown outcome blocks the caller's. The caller must report {@code unknown} unless it can restore
     * the {@code types} in the {@code input}, the result has the {@code digest}, and its guard derives {@code key_sha256} from it.
     */
    public record BlockingCall(
            String key,
            @Omitted @Nullable String keySha256,
            String callId,
            String idempotencyKey,
            RawJson input,
            String digest,
            List<TypedArgument> types) {}

    /**
     * The result of reconciling a claim. {@code claim} and {@code asked_at_ms} repeat those of the verdict, and
     * {@code blocking_key} the key of its {@code blocking} call. With {@code is_masked}, the mask has changed the {@code output}.
     */
    @Closed
    public record GuardFinding(
            long claim,
            long askedAtMs,
            FindingOutcome outcome,
            @Nullable RawJson output,
            @NotEmpty @Nullable String blockingKey,
            @Nullable Boolean isMasked) {}

    /**
     * The arguments of a call. {@code input} is their masked form, {@code digest} covers their real values, and
     * {@code given} covers those values without the {@code defaults}. Only calls with {@code types}, which may be empty,
     * reconcile each other. {@code notes} are the defaults that are the caller's free text, with the values that it passed;
     * a {@code revise} verdict does not change them.
     */
    public record GuardedArguments(
            RawJson input,
            @NotEmpty String digest,
            @NotEmpty String given,
            @Nullable List<DefaultArgument> defaults,
            @Nullable List<DefaultArgument> notes,
            @Nullable List<TypedArgument> types) {}

    /** The digests that a client of release 0.4 gave the same arguments. They match its approvals and claims, and are not stored. */
    public record ReleasedArguments(
            @NotEmpty String digest,
            @NotEmpty String given,
            @Nullable List<DefaultArgument> defaults) {}

    /**
     * Identifies a guarded function among the {@code rivals} that have its name. A request that meets a rival's call or claim is
     * refused with the reason {@code other_function}.
     */
    public record GuardedFunction(@NotEmpty String id, List<String> rivals) {}

    /** The settings of a guard. With {@code is_strict}, a business key that a person has refused always needs an approval. */
    public record GuardPolicy(
            boolean approval,
            @Max(APPROVAL_TTL_MAX_MS) long approvalTtlMs,
            @Max(LeaseContract.DURATION_MAX_MS) long claimMs,
            @Max(ToolContract.KEEP_MAX_MS) long keepMs,
            @Max(ToolContract.KEEP_MAX_MS) long settleAfterMs,
            boolean canReconcile,
            @Nullable Boolean isStrict) {}

    /**
     * The tool calls inside which a guarded function is called. {@code steps} are the guarded ones, innermost first, and
     * {@code plan} is that of the nearest. {@code token} is random, and tells a second call of the function from a retry.
     */
    @Closed
    public record EnclosingSteps(
            List<String> steps,
            @Nullable String plan,
            @NotEmpty String token) {}

    /**
     * Marks a call in code that a later attempt executes from the start: an entry function, or the tool call or graph node that
     * {@code task} identifies. It has no new effect until the attempt has met the recorded ones of the entry function and of its
     * task. A call {@code is_own} if that code makes it, and no model has planned it.
     * {@code errors} counts the safe errors that this attempt has had from the step.
     */
    public record ReplayedCall(
            boolean isOwn, long errors, @NotEmpty @Nullable String task) {}

    /** A safe error that later attempts get again. {@code number} repeats the call's {@code errors}, and {@code value} is the client's. */
    public record RaisedError(long number, RawJson value) {}

    /**
     * Decides a guarded call. {@code plan} is the event key of the response that planned it. {@code has_result} says that
     * the caller has the step's recorded result, for which {@code reuse} then stands. Clients of release 0.3 list the steps of
     * replaced plans in {@code displaced}. With {@code check_only}, it never claims, waits or asks for a reconciliation.
     * The first {@code idempotency_key} of an effect is stored with its claim. {@code lookup_error} is the masked text of the
     * exception that made the {@code finding} unknown. Holds apply to the guard's {@code labels} as to the run's.
     * A call outside any run may send {@code record.run.start}. The commit then also starts the first run of its session. If the call
     * has succeeded and the session's last run has completed, the verdict is {@code reuse} with {@code is_repeat}, and nothing is
     * committed. In any other case the request is refused, and the caller uses {@code runs.acquire}.
     */
    public record BeginGuard(
            @Inline GuardedStep call,
            @Nullable String plan,
            @NotEmpty String tool,
            @NotEmpty String holder,
            @NotEmpty String id,
            @Nullable BusinessKey key,
            @Inline GuardedArguments arguments,
            @Nullable List<String> displaced,
            @Inline GuardPolicy policy,
            @Nullable GuardFinding finding,
            @Nullable String reason,
            @Nullable EnclosingSteps within,
            @NotEmpty @Nullable String idempotencyKey,
            @Nullable Boolean checkOnly,
            @Nullable Boolean hasResult,
            @Max(LeaseContract.DURATION_MAX_MS) @Nullable Long waitMs,
            @Nullable RecordEvents record,
            @Nullable String lookupError,
            @Nullable Map<String, String> labels,
            @Nullable ReleasedArguments released,
            @Nullable ReplayedCall replay,
            @Nullable GuardedFunction function) {}

    /**
     * Records the end of a guarded call, with the {@code outcome} of its {@code claim} if it has one. It is never fenced. A failure
     * with {@code is_safe_error} gives the next claim another idempotency key. {@code lookup_error} is the masked text of the
     * exception that {@code reconcile} raised for an unknown outcome. With {@code is_masked}, the mask has changed the {@code output}.
     * With {@code completes_run}, the same commit releases the run as completed, if the attempt owns it and the session has no pause.
     */
    public record FinishGuard(
            @Inline GuardedStep call,
            @NotEmpty String key,
            @Nullable Long claim,
            @Nullable ToolOutcome outcome,
            @Nullable RawJson output,
            @Nullable String error,
            @Nullable Boolean isErrorResult,
            @Nullable RecordEvents record,
            @Nullable Boolean isSafeError,
            @Nullable String lookupError,
            @Nullable Boolean isMasked,
            @Nullable RaisedError raised,
            @Nullable Boolean completesRun) {}

    /**
     * Declares that the caller got no verdict from the {@code guard.begin} that it sent under the transaction id {@code request}, and
     * will not run the tool. A claim that this request got is released, and it can no longer get one. It is never fenced.
     */
    public record AbandonGuard(
            @Inline GuardedStep call, @NotEmpty String request) {}

    /** {@code released} is whether the request had an unsettled claim. */
    public record GuardAbandoned(boolean released) {}

    /** Reads what a later turn's model is told about a tool call whose run recorded no result. */
    public record GetGuardResult(
            @NotEmpty String sessionId, @NotEmpty String step) {}

    /** {@code output} is the call's result if it is known to have succeeded, and otherwise a text that says what is known. */
    public record GuardResult(boolean succeeded, RawJson output) {}

    /** An event that the server added to the session. */
    public record AddedEvent(String type, RawJson payload, long sequence) {}

    /**
     * The response to {@code guard.begin}, with the call's ledger {@code key}. The verdict {@code execute} has a
     * {@code claim}, unless an enclosing call holds it; {@code reuse} an {@code output}; {@code refuse} a {@code status} and a {@code text}; {@code pause} a
     * {@code kind} and an {@code id}; {@code reconcile} a {@code claim} and {@code asked_at_ms}; and {@code revise} the
     * {@code defaults} to use or a {@code reason} to mask. {@code execute} and {@code reconcile} have the stored
     * {@code idempotency_key}. {@code execute} has {@code is_identified}, except from a node of release 0.3, which relies on
     * {@code displaced} and so must not decide a call without a key. With {@code blocking}, {@code reconcile} asks about that
     * call instead of the caller's. {@code reuse} says whether its output {@code is_masked}. {@code refuse} has {@code raised} if
     * it repeats a recorded error. {@code execute} has a {@code warning} where a strict guard would have asked a person.
     * {@code reuse} with {@code is_repeat} has started no run, and needs no {@code guard.finish}.
     */
    public record GuardDecision(
            GuardVerdict verdict,
            String key,
            @Omitted @Nullable Long claim,
            @Omitted @Nullable RawJson output,
            @Omitted @Nullable RefusalStatus status,
            @Omitted @Nullable String text,
            @Omitted @Nullable GuardPauseKind kind,
            @Omitted @Nullable String id,
            @Omitted @Nullable Long askedAtMs,
            @Omitted @Nullable List<DefaultArgument> defaults,
            @Omitted @Nullable String reason,
            @Omitted @Nullable String idempotencyKey,
            @Omitted @Nullable Boolean isIdentified,
            @Omitted @Nullable BlockingCall blocking,
            @Omitted @Nullable Boolean isMasked,
            @Omitted @Nullable RawJson raised,
            @Omitted @Nullable String warning,
            @Omitted @Nullable Boolean isRepeat,
            @Omitted @Nullable Recorded recorded,
            @Omitted @Nullable List<AddedEvent> events) {}

    /** The response to {@code guard.finish}. It has {@code released} if {@code completes_run} has taken effect. */
    public record GuardFinished(
            @Omitted @Nullable Boolean released,
            @Omitted @Nullable Recorded recorded,
            @Omitted @Nullable List<AddedEvent> events) {}
}
