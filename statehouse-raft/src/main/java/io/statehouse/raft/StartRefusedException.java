package io.statehouse.raft;

import org.jspecify.annotations.Nullable;

/** Thrown when a member must not start. The message states the problem and its remedy. */
public final class StartRefusedException extends RuntimeException {
    private final ExitCode exitCode;

    public StartRefusedException(ExitCode exitCode, String message) {
        this(exitCode, message, null);
    }

    public StartRefusedException(ExitCode exitCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}
