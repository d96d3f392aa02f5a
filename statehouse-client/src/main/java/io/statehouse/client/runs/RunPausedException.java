package io.statehouse.client.runs;

/** Ends a run that must wait for a person. Resume it once {@link Recorder#ready} lists its session. */
public final class RunPausedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int CAUSES_MAX = 16;

    /** The reason for a pause. */
    public enum Kind {
        /** A decision on an approval. */
        APPROVAL,
        /** The outcome of a tool call. */
        OUTCOME_UNKNOWN
    }

    /** The reason for the pause. */
    private final Kind kind;

    /** The approval's ID or the tool call's key. */
    private final String id;

    /** The paused session. */
    private final String sessionId;

    RunPausedException(Kind kind, String id, String sessionId, String tool) {
        super("session " + sessionId + " is paused: " + tool
                + (kind == Kind.APPROVAL ? " needs the approval " : " has an unknown outcome; reconcile ") + id);
        this.kind = kind;
        this.id = id;
        this.sessionId = sessionId;
    }

    /** @param kind the kind as the server names it */
    static RunPausedException of(String kind, String id, String sessionId, String tool) {
        return new RunPausedException(
                kind.equals("approval") ? Kind.APPROVAL : Kind.OUTCOME_UNKNOWN, id, sessionId, tool);
    }

    /** Returns the pause that an exception wraps, as that of a future does, or else the exception. */
    static Exception causeOf(Exception error) {
        Throwable cause = error;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof RunPausedException pause) {
                return pause;
            }
            cause = cause.getCause();
        }
        return error;
    }

    /** {@return what the run waits for} */
    public Kind kind() {
        return kind;
    }

    /** {@return the ID of the approval, or the key to pass to {@link io.statehouse.client.Tools#reconcile}} */
    public String id() {
        return id;
    }

    /** {@return the paused session} */
    public String sessionId() {
        return sessionId;
    }
}
