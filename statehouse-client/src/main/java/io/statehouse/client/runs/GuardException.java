package io.statehouse.client.runs;

/** Thrown when a guard cannot be applied to the agent as it is configured. The tool was not run. */
public final class GuardException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the reason and the remedy
     */
    public GuardException(String message) {
        super(message);
    }
}
