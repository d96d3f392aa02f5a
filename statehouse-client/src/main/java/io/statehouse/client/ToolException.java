package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/** Thrown when {@link Tools#once} has no result to return. */
public final class ToolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The state of the tool call. */
    private final Reason reason;
    /** The idempotency key of the tool call. */
    private final String key;

    /** The reason why there is no result. */
    public enum Reason {
        /** The tool failed. The exception's message is the tool's error. */
        FAILED,
        /**
         * No result was recorded: the worker died, the tool threw {@link EffectUnknownException}, or recording failed.
         * The side effect may have happened and is not repeated; settle it with {@link Tools#reconcile(String, Json)}
         * or {@link Tools#reconcileAsFailed}.
         */
        AMBIGUOUS,
        /** Another worker is still running the tool. */
        UNDER_WAY
    }

    ToolException(Reason reason, String key, String message, @Nullable Exception cause) {
        super(message, cause);
        this.reason = reason;
        this.key = key;
    }

    /** {@return the reason why there is no result} */
    public Reason reason() {
        return reason;
    }

    /** {@return the idempotency key of the tool call} */
    public String key() {
        return key;
    }
}
