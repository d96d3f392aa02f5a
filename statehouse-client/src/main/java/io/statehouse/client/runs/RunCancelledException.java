package io.statehouse.client.runs;

import com.google.gson.JsonObject;

/** Thrown at the next step of a cancelled or stopped run, and by an attempt to resume it. */
public final class RunCancelledException extends RunLostException {
    private static final long serialVersionUID = 1L;

    /** The run's ID. */
    private final String runId;

    /** The run's session. */
    private final String sessionId;

    /** Whether the run was stopped. */
    private final boolean isStop;

    RunCancelledException(String runId, String sessionId, boolean isStop) {
        super("run " + runId + " of session " + sessionId + (isStop ? " was stopped" : " was cancelled")
                + "; send a new message");
        this.isStop = isStop;
        this.runId = runId;
        this.sessionId = sessionId;
    }

    static RunCancelledException of(JsonObject run) {
        boolean isStop = run.get("cancellation") instanceof JsonObject note && Trees.has(note, "is_stop");
        return new RunCancelledException(Trees.text(run, "id"), Trees.text(run, "session_id"), isStop);
    }

    /** {@return whether {@link Recorder#stop} or an interrupting message ended the run, which is not a failure} */
    public boolean isStop() {
        return isStop;
    }

    /** {@return the run's ID} */
    public String runId() {
        return runId;
    }

    /** {@return the run's session} */
    public String sessionId() {
        return sessionId;
    }
}
