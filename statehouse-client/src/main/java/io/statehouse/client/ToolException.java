package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/** Thrown when {@link Tools#once} has no result to return. */
public final class ToolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final String key;

    /** What is known of the effect. */
    public enum Reason {
        /** The tool failed; the message is its error. */
        FAILED,
        /**
         * No result was recorded: the worker died, the tool threw {@link EffectUnknownException}, or recording failed. The effect
         * is not repeated; settle it with {@link Tools#reconcile}.
         */
        AMBIGUOUS,
        /** Another worker is still running it. */
        UNDER_WAY
    }

    ToolException(Reason reason, String key, String message, @Nullable Exception cause) {
        super(message, cause);
        this.reason = reason;
        this.key = key;
    }

    /** What is known. */
    public Reason reason() {
        return reason;
    }

    /** The key of the effect. */
    public String key() {
        return key;
    }
}
