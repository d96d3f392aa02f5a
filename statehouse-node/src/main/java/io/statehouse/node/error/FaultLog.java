package io.statehouse.node.error;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Writes down the faults of this node: in a minute each kind once with its stack, some more times in a line, so that each caller finds its
 * own, and then how many more there were. Callers can repeat what causes one as often as they like, and the log may lie on the disk of the data.
 */
public final class FaultLog {
    /** So many kinds are told apart; further ones are one kind. */
    static final int KINDS_MAX = 256;

    /** So many of a kind are written in a minute without a stack. */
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
     * What was written of a kind.
     *
     * @param sinceNanos when it was written with its stack
     * @param repeated how often it came since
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

    /** Writes a fault down, unless many like it were just written. */
    public void write(Logger log, String what, Throwable cause) {
        StackTraceElement[] stack = cause.getStackTrace();
        String kind = cause.getClass().getName() + (stack.length == 0 ? "" : " at " + stack[0]);
        long now = nanoTime.getAsLong();
        kinds.compute(kinds.size() < KINDS_MAX || kinds.containsKey(kind) ? kind : "", (same, known) -> {
            if (known != null && !known.isOver(now)) {
                if (known.repeated < REPEATED_MAX) {
                    // What was said ends with the trace, by which a line is found.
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

    /** Says how many were not written, when their minute is over; a timer calls it. */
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
