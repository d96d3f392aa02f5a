package io.statehouse.raft;

import org.jspecify.annotations.Nullable;

/**
 * Stops this replica immediately when continuing could corrupt it.
 *
 * <p>The cluster tolerates a stopped replica, but not one that keeps serving after a failed fsync. Callers must allow
 * for the call returning, because test implementations do.
 */
@FunctionalInterface
public interface Halt {
    void now(ExitCode code, String reason, @Nullable Throwable cause);

    /**
     * Returns a halt that logs one line and stops the JVM. It skips shutdown hooks, which could block on the failure.
     */
    static Halt ofProcess() {
        return new ProcessHalt();
    }

    /**
     * Exits after a refused startup whose reason has already been reported. Skips native exit handlers, which can hang
     * if the database is already open.
     */
    static void ofRefusedStart(ExitCode code) {
        new ProcessHalt().afterRefusal(code);
    }
}
