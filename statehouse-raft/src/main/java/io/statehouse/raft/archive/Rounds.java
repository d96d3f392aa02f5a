package io.statehouse.raft.archive;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Lets any thread request a run of a step that one thread executes, and tells when a run that began after the request has succeeded. */
final class Rounds {
    private final AtomicLong requested = new AtomicLong();
    private volatile long done;

    /** Returns a ticket for {@link #isDone}. */
    long request() {
        return requested.incrementAndGet();
    }

    boolean isDone(long ticket) {
        return done >= ticket;
    }

    boolean isRequested() {
        return !isDone(requested.get());
    }

    void run(Schedule.Step step) throws IOException {
        long served = requested.get();
        step.run();
        done = served;
    }

    /** Runs the step if it is requested or the schedule is due. */
    void runIfDue(Schedule schedule, Schedule.Step step) throws IOException {
        if (isRequested()) {
            schedule.expire();
        }
        schedule.runIfDue(() -> run(step));
    }
}
