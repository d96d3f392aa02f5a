package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a tool that cannot tell whether its side effect happened, for example after a timeout on a request that was sent.
 *
 * <p>{@link Tools#once} then records the call as ambiguous instead of failed, so remaining attempts do not repeat it.
 */
public final class EffectUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message is recorded with the call. */
    public EffectUnknownException(String message) {
        this(message, null);
    }

    /** Creates an exception with the failure that left the outcome unknown. */
    public EffectUnknownException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
