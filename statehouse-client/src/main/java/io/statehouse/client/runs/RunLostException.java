package io.statehouse.client.runs;

import io.statehouse.client.StatehouseException;
import org.jspecify.annotations.Nullable;

/** Stops a worker that no longer owns its run, as after a takeover. The step that threw it had no effect. */
public sealed class RunLostException extends RuntimeException permits RunCancelledException, RunHandedBackException {
    private static final long serialVersionUID = 1L;

    RunLostException(String runId, String sessionId, StatehouseException.@Nullable Refused cause) {
        super("run " + runId + " of session " + sessionId + " has ended, or another worker has taken it over", cause);
    }

    RunLostException(String message) {
        super(message);
    }
}
