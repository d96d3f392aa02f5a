package io.statehouse.raft;

import io.statehouse.statemachine.StoreFailedException;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the JVM. If several threads call it, the first determines the exit code. */
final class ProcessHalt implements Halt {
    /** Kills the shell's parent, after checking that it is still the parent, since the PID may have been reused. */
    static final String KILL_PARENT =
            "sleep 3; read -r self name state parent rest </proc/$$/stat && [ \"$parent\" = \"$PPID\" ] && kill -KILL \"$PPID\"";

    private static final Logger LOG = LoggerFactory.getLogger(Halt.class);

    /** The longest time that the exit waits for the shell to start. */
    private static final Duration GUARD_START_MAX = Duration.ofMillis(300);

    /** Time for a failed database's background threads, one per table, to report the same error before the exit. */
    private static final Duration ERROR_REPORT_WAIT = Duration.ofMillis(200);

    private static final AtomicBoolean IS_ENDING = new AtomicBoolean();

    /** Resolved at startup, because a failing process may lack the resources for the lookup. */
    private final boolean isImmediate = ImmediateExit.isAvailable();

    @Override
    public void now(ExitCode code, String reason, @Nullable Throwable cause) {
        end(code, reason, cause);
    }

    /** Exits without logging, because the reason has already been reported. */
    void afterRefusal(ExitCode code) {
        end(code, null, null);
    }

    private void end(ExitCode code, @Nullable String reason, @Nullable Throwable cause) {
        if (!IS_ENDING.compareAndSet(false, true)) {
            waitForTheEnd();
        }
        try {
            if (reason != null) {
                LOG.error("stopping this replica: {} exit={} code={}", reason, code, code.number(), cause);
            }
            guard();
            if (cause instanceof StoreFailedException) {
                LockSupport.parkNanos(ERROR_REPORT_WAIT.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ImmediateExit.now(code.number());
            Runtime.getRuntime().halt(code.number());
        }
    }

    private void guard() throws InterruptedException {
        if (!isImmediate) {
            startGuard();
        }
    }

    private static void waitForTheEnd() {
        while (true) {
            LockSupport.park();
        }
    }

    /** Starts the shell with a timeout, because starting it can itself hang on a hung disk. */
    private static void startGuard() throws InterruptedException {
        Thread guard = Thread.ofPlatform().daemon().name("halt-guard").start(ProcessHalt::killIfStillThere);
        boolean _ = guard.join(GUARD_START_MAX);
    }

    /**
     * Starts a shell that kills this process if it is still alive after a few seconds. Without a native linker the only way out
     * is to halt, which runs native exit handlers. RocksDB's handler joins its threads, and a thread that is about to
     * enter the JVM at that point blocks forever.
     */
    private static void killIfStillThere() {
        try {
            Process _ = new ProcessBuilder("sh", "-c", KILL_PARENT)
                    .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot start the helper that kills this process if its exit hangs", e);
        }
    }
}
