package io.statehouse.client.runs;

/** Thrown when a run cannot be resumed because a later message has ended it. */
public final class RunSupersededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RunSupersededException(String runId, String sessionId) {
        super("run " + runId + " of session " + sessionId + " was superseded by a later message; start a new run");
    }
}
