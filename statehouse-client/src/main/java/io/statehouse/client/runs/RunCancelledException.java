package io.statehouse.client.runs;

/** Thrown at the next step of a cancelled run, and by an attempt to resume it. */
public final class RunCancelledException extends RunLostException {
    private static final long serialVersionUID = 1L;

    /** The run's ID. */
    private final String runId;

    /** The run's session. */
    private final String sessionId;

    RunCancelledException(String runId, String sessionId) {
        super("run " + runId + " of session " + sessionId + " was cancelled; send a new message");
        this.runId = runId;
        this.sessionId = sessionId;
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
