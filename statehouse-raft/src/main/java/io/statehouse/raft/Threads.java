package io.statehouse.raft;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins this module's threads at shutdown. */
public final class Threads {
    private static final Logger LOG = LoggerFactory.getLogger(Threads.class);

    /** The time that a thread is given to stop. */
    public static final Duration END_WITHIN = Duration.ofSeconds(10);

    private Threads() {}

    /** Waits for a thread that has been asked to stop, and logs a warning on timeout. */
    public static void join(Thread thread) {
        try {
            if (!thread.join(END_WITHIN)) {
                LOG.warn("thread did not end name={} waited_seconds={}", thread.getName(), END_WITHIN.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
