package io.statehouse.client.runs;

/**
 * Fails a resumed run that cannot continue as it began. Its approvals stay granted.
 *
 * <p>If a served run lacks something that its request had, no model or tool was called. If a run has ended without reaching
 * one of its earlier calls, the message names that call.
 */
public final class RunNotRestorableException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the missing settings or call, and the remedy
     */
    public RunNotRestorableException(String message) {
        super(message);
    }
}
