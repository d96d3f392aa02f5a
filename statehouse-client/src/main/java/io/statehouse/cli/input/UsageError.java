package io.statehouse.cli.input;

/** An error in the user's arguments or input, with a one-sentence message that gives the remedy. */
public final class UsageError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageError(String message) {
        super(message);
    }

    public UsageError(String message, Throwable cause) {
        super(message, cause);
    }
}
