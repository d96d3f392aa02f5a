package io.statehouse.cli.input;

/** What the caller of statehousectl got wrong, in one sentence that says what to do instead. */
public final class UsageError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageError(String message) {
        super(message);
    }

    public UsageError(String message, Throwable cause) {
        super(message, cause);
    }
}
