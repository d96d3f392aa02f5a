package io.statehouse.client.runs;

import org.jspecify.annotations.Nullable;

/** Ends a run that must wait for a person. {@link Recorder#serve} resumes it afterwards. */
public final class RunPausedException extends RuntimeException {
    /** For bindings: ends a tool result that reports a pending call. Some frameworks give up at a tool's second error. */
    public static final String STOP =
            "Stop and tell the user, including any link. Do not call the tool until the user asks;"
                    + " the same arguments cannot execute it twice.";

    private static final long serialVersionUID = 1L;

    /** The reason for a pause. */
    public enum Kind {
        /** A decision on an approval. */
        APPROVAL,
        /** The outcome of a tool call. */
        OUTCOME_UNKNOWN,
        /** The end of a hold. */
        HOLD
    }

    /** The reason for the pause. */
    private final Kind kind;

    /** The approval's ID, the hold's scope or the tool call's key. */
    private final String id;

    /** The paused session. */
    private final String sessionId;

    /** The declared function that was called outside any run, or null. */
    private final @Nullable String function;

    /** Whether a worker finishes that call. */
    private final boolean isServed;

    /** Whether a guarded function threw this, so that the agent of its tool must not go on to its model. */
    volatile boolean stopsAgent;

    RunPausedException(Kind kind, String id, String sessionId, String tool) {
        super("session " + sessionId + " is paused: "
                + switch (kind) {
                    case APPROVAL -> tool + " needs the approval ";
                    case OUTCOME_UNKNOWN -> tool + " has an unknown outcome; reconcile ";
                    case HOLD -> "there is a hold on ";
                }
                + id);
        this.kind = kind;
        this.id = id;
        this.sessionId = sessionId;
        this.function = null;
        this.isServed = false;
    }

    private RunPausedException(
            RunPausedException pause, String function, boolean isServed, String approval, String advice) {
        super(pendingText(pause.kind, function, isServed, approval) + " " + advice, pause.getCause());
        this.kind = pause.kind;
        this.id = pause.id;
        this.sessionId = pause.sessionId;
        this.function = function;
        this.isServed = isServed;
    }

    /**
     * For bindings that turn the pause of a {@link DeclaredCall} outside any run into a tool result.
     *
     * @param url the page of the approval
     * @return this pause with a message for a model; inside a run, this pause itself
     */
    public RunPausedException forModel(String url) {
        return function == null ? this : new RunPausedException(this, function, isServed, "approval at " + url, STOP);
    }

    /** Returns this pause with a message for the caller of a function outside any run. */
    RunPausedException pending(String function, boolean isServed, OwnedGuard owner, String runId) {
        String advice = kind == Kind.OUTCOME_UNKNOWN
                ? causeText(owner.settings())
                        + reconcileText(owner.guard().reconcile != null, isServed)
                        + (isServed ? cancelText(runId) : "")
                : "The same arguments cannot execute it twice.";
        return new RunPausedException(this, function, isServed, "the approval " + id, advice);
    }

    private String causeText(Settings settings) {
        Throwable cause = getCause();
        if (cause == null) {
            return "";
        }
        return "The cause is " + settings.maskedText(RunEvent.errorText(cause)) + ". "
                + (cause instanceof GuardException
                        ? ""
                        : "If that exception proves that nothing happened, list it in safeErrors. ");
    }

    private String reconcileText(boolean canReconcile, boolean isServed) {
        String lookup = isServed
                ? "Its reconcile method is asked again by itself."
                : "A later call asks its reconcile method again.";
        return (canReconcile ? lookup : "It has no reconcile method, so a repeat cannot settle it.")
                + " A person can reconcile it in the dashboard or with: statehousectl tool reconcile '" + id
                + "' --succeeded (or --failed)";
    }

    private String cancelText(String runId) {
        return ". To free its key without another attempt, as for wrong arguments, precede --failed with:"
                + " statehousectl runs cancel '" + sessionId + "' " + runId;
    }

    private static String pendingText(Kind kind, String function, boolean isServed, String approval) {
        String sequel = isServed ? " and will then run by itself." : " and runs only at a later call.";
        return switch (kind) {
            case APPROVAL -> "Pending, not executed: " + function + " awaits " + approval + sequel;
            case HOLD -> "Pending, not executed: " + function + " is on hold" + sequel;
            case OUTCOME_UNKNOWN ->
                "Pending: the outcome of " + function + " is unknown, and it may have taken effect."
                        + (isServed ? " If it turns out to have had none, it will run again by itself." : "");
        };
    }

    /** @param kind the kind as the server names it */
    static RunPausedException of(String kind, String id, String sessionId, String tool) {
        Kind known = switch (kind) {
            case "approval" -> Kind.APPROVAL;
            case "hold" -> Kind.HOLD;
            default -> Kind.OUTCOME_UNKNOWN;
        };
        return new RunPausedException(known, id, sessionId, tool);
    }

    /** Returns the pause that an exception wraps, as that of a future does, or else the exception. */
    static Exception causeOf(Exception error) {
        for (Throwable cause : Failures.causes(error)) {
            if (cause instanceof RunPausedException pause) {
                return pause;
            }
        }
        return error;
    }

    /** {@return what the run waits for} */
    public Kind kind() {
        return kind;
    }

    /** {@return the ID of the approval, the scope of the hold, or the key to pass to {@link io.statehouse.client.Tools#reconcile}} */
    public String id() {
        return id;
    }

    /** {@return the paused session} */
    public String sessionId() {
        return sessionId;
    }
}
