package io.statehouse.node.failure;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs internal faults with rate limiting, because callers can trigger them repeatedly and the log may share the data
 * disk.
 *
 * <p>Each minute, a kind of fault is logged once with its stack trace, then a limited number of times as one line, so
 * that callers can find their own, and finally as a count of the suppressed occurrences.
 */
public final class FaultLog {
    /** Maximum distinct kinds tracked; any further kinds are grouped as one. */
    static final int KINDS_MAX = 256;

    /** Maximum one-line repeats logged per kind and minute. */
    static final int REPEATED_MAX = 20;

    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final FaultLog OF_PROCESS = new FaultLog(System::nanoTime);

    private final LongSupplier nanoTime;
    private final ConcurrentHashMap<String, Known> kinds = new ConcurrentHashMap<>();

    FaultLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public static FaultLog ofProcess() {
        return OF_PROCESS;
    }

    /**
     * The logging state of one kind of fault.
     *
     * @param sinceNanos when it was logged with its stack trace
     * @param repeated the number of occurrences since then
     */
    private record Known(Logger log, long sinceNanos, long repeated) {
        private boolean isOver(long now) {
            return now - sinceNanos >= INTERVAL_NANOS;
        }

        private void logSuppressed(String kind) {
            if (repeated > REPEATED_MAX) {
                log.error("repeats of a fault were not logged fault=\"{}\" more={}", kind, repeated - REPEATED_MAX);
            }
        }
    }

    /** Logs a fault unless its kind has reached the rate limit. */
    public void write(Logger log, String what, Throwable cause) {
        StackTraceElement[] stack = cause.getStackTrace();
        String kind = cause.getClass().getName() + (stack.length == 0 ? "" : " at " + stack[0]);
        long now = nanoTime.getAsLong();
        kinds.compute(kinds.size() < KINDS_MAX || kinds.containsKey(kind) ? kind : "", (same, known) -> {
            if (known != null && !known.isOver(now)) {
                if (known.repeated < REPEATED_MAX) {
                    // Keep the message last: it ends with the trace id, by which the line is found.
                    log.error("again=\"{}\" {}", kind, what);
                }
                return new Known(log, known.sinceNanos, known.repeated + 1);
            }
            if (known != null) {
                known.logSuppressed(same);
            }
            log.error("{}", what, cause);
            return new Known(log, now, 0);
        });
    }

    /** Logs the suppressed count of each kind whose interval has ended. Called periodically. */
    public void flush() {
        long now = nanoTime.getAsLong();
        for (String kind : kinds.keySet()) {
            kinds.computeIfPresent(kind, (same, known) -> {
                if (!known.isOver(now)) {
                    return known;
                }
                known.logSuppressed(same);
                return null;
            });
        }
    }
}
