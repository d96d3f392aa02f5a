package io.statehouse.cluster.check.history;

/** Thrown for a malformed line in a history file, with its position and the problem. */
public final class HistoryFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public HistoryFormatException(String message) {
        super(message);
    }

    HistoryFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
