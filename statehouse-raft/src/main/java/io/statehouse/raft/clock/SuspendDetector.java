package io.statehouse.raft.clock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long this machine was suspended. Java's monotonic clock stops during a suspend, but {@code /proc/uptime}
 * does not. Detects nothing on systems other than Linux.
 */
final class SuspendDetector {
    private static final Logger LOG = LoggerFactory.getLogger(SuspendDetector.class);
    private static final Path UPTIME = Path.of("/proc/uptime");
    private static final double MILLIS_PER_SECOND = 1_000;

    private SuspendDetector() {}

    /** Returns the approximate cumulative suspend time in milliseconds. Only differences are meaningful. */
    static long sleptMillis() {
        try {
            String text = Files.readString(UPTIME);
            double seconds = Double.parseDouble(text.substring(0, text.indexOf(' ')));
            return (long) (seconds * MILLIS_PER_SECOND) - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        } catch (IOException | RuntimeException e) {
            LOG.debug("this system does not report time spent in suspend", e);
            return 0;
        }
    }
}
