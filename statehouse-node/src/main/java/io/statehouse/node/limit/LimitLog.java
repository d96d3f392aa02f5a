package io.statehouse.node.limit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says in the log who has reached a limit: once a minute, however often it is reached. */
public final class LimitLog {
    private static final Logger LOG = LoggerFactory.getLogger(LimitLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String limit;
    private final AtomicLong writtenNanos = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

    /** @param limit its name in refusals */
    public LimitLog(String limit) {
        this.limit = limit;
    }

    /**
     * A caller was refused for it.
     *
     * @param max what the limit is
     * @param taken by all callers
     * @param holds the caller alone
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
