package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a tool that cannot tell whether its side effect happened, for example after a timeout on a request that was sent.
 *
 * <p>{@link Tools#once} then records the call as ambiguous instead of failed, so the tool is not retried even if
 * attempts remain.
 */
public final class EffectUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception without a cause.
     *
     * @param message the description recorded with the tool call
     */
    public EffectUnknownException(String message) {
        this(message, null);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param message the description recorded with the tool call
     * @param cause the failure that left the outcome unknown, or null
     */
    public EffectUnknownException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
