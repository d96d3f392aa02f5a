package io.statehouse.client.runs;

/** Ends a request because its process is shutting down. Another worker continues the run; see {@link Recorder#follow}. */
public final class RunHandedBackException extends RunLostException {
    private static final long serialVersionUID = 1L;

    /** The run's ID. */
    private final String runId;

    /** The run's session. */
    private final String sessionId;

    RunHandedBackException(String runId, String sessionId) {
        super("run " + runId + " of session " + sessionId + " was handed back; another worker will continue it");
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
