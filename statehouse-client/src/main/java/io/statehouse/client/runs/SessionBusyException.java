package io.statehouse.client.runs;

import io.statehouse.client.StatehouseException;

/** Thrown when a message is refused because its session has a running run or a full queue. */
public final class SessionBusyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SessionBusyException(StatehouseException.Refused cause) {
        super(cause.getMessage(), cause);
    }
}
