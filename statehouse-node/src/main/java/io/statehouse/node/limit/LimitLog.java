package io.statehouse.node.limit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the caller that reached a limit, at most once a minute. */
public final class LimitLog {
    private static final Logger LOG = LoggerFactory.getLogger(LimitLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String limit;
    private final AtomicLong writtenNanos = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

    /**
     * Creates a log for one limit.
     *
     * @param limit the name of the limit in errors
     */
    public LimitLog(String limit) {
        this.limit = limit;
    }

    /**
     * Records that a caller was rejected by the limit.
     *
     * @param max the value of the limit
     * @param taken the amount held by all callers
     * @param holds the amount held by this caller
     */
    public void reached(String caller, long max, long taken, long holds) {
        long now = System.nanoTime();
        long written = writtenNanos.get();
        if (now - written >= INTERVAL_NANOS && writtenNanos.compareAndSet(written, now)) {
            LOG.warn(
                    "a caller reached a limit limit={} max={} taken={} caller=\"{}\" holds={}; further refusals are"
                            + " not logged for a minute",
                    limit,
                    max,
                    taken,
                    caller,
                    holds);
        }
    }
}
