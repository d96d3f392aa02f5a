package io.statehouse.raft.archive;

import java.io.IOException;
import java.time.Duration;

/** Runs a step at most once per interval. It is due at first, and stays due while the step fails. Not thread-safe. */
public final class Schedule {
    private final long intervalNanos;
    private long dueNanos = System.nanoTime();

    /** Work that may fail. */
    public interface Step {
        void run() throws IOException;
    }

    public Schedule(Duration interval) {
        this.intervalNanos = interval.toNanos();
    }

    public void runIfDue(Step step) throws IOException {
        if (System.nanoTime() - dueNanos >= 0) {
            step.run();
            dueNanos = System.nanoTime() + intervalNanos;
        }
    }

    /** Makes the step due now. */
    public void expire() {
        dueNanos = System.nanoTime();
    }
}
