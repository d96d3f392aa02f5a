package io.statehouse.client.runs;

import io.statehouse.client.StatehouseException;
import org.jspecify.annotations.Nullable;

/** Stops a worker whose run another worker has acquired or superseded. The step that threw it had no effect. */
public final class RunLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RunLostException(String runId, String sessionId, StatehouseException.@Nullable Refused cause) {
        super("run " + runId + " of session " + sessionId + " has ended, or another worker has taken it over", cause);
    }
}
