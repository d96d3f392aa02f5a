package io.statehouse.client.runs;

import io.statehouse.client.Json;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Thrown when a call of a {@link GuardedFunction} had no effect and has no result. If it leaves a tool, the model gets its message. */
public final class CallRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The status of the tool result that reports the refusal. */
    private final ToolResult.Status status;

    CallRefusedException(ToolResult.Status status, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.status = status;
    }

    /**
     * {@return the reason} {@code REJECTED} and {@code CONFLICT} are as for a tool. {@code REUSED} means that an earlier call
     * had the effect, but its result is unavailable. {@code ERROR} covers the rest, such as a truncated response.
     */
    public ToolResult.Status status() {
        return status;
    }

    /** Returns the refusal that an exception is, or that a future has wrapped in it. */
    static @Nullable CallRefusedException in(Exception error) {
        boolean isWrapper = error instanceof CompletionException || error instanceof ExecutionException;
        return (isWrapper ? error.getCause() : error) instanceof CallRefusedException refusal ? refusal : null;
    }

    ToolResult result() {
        return new ToolResult(Json.of(getMessage()), status);
    }
}
