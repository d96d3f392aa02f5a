package io.statehouse.raft.clock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long this machine was suspended: Java's monotonic clock stands still meanwhile, and {@code /proc/uptime} does
 * not. On other systems than Linux no suspension is seen.
 */
final class SuspendDetector {
    private static final Logger LOG = LoggerFactory.getLogger(SuspendDetector.class);
    private static final Path UPTIME = Path.of("/proc/uptime");
    private static final double MILLIS_PER_SECOND = 1_000;

    private SuspendDetector() {}

    /** Grows by the milliseconds that this machine sleeps, give or take some; only differences mean something. */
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
