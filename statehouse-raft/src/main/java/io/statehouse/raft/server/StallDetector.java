package io.statehouse.raft.server;

/**
 * Detects a stall: a counter that stays unchanged below its target for many consecutive checks.
 *
 * <p>It counts checks instead of seconds, so that a pause of the whole process is not taken for a stall. Not
 * thread-safe.
 */
final class StallDetector {
    private final int checksMax;
    private long reached = Long.MIN_VALUE;
    private int checks;

    /** Creates a detector that reports a stall after {@code checksMax} checks without progress. */
    StallDetector(int checksMax) {
        this.checksMax = checksMax;
    }

    boolean isFound(long present, long due) {
        checks = present == reached && present < due ? checks + 1 : 0;
        reached = present;
        return checks >= checksMax;
    }

    /** Returns whether a condition that should be transient has held for the allowed number of checks. */
    boolean isFound(boolean isWaiting) {
        return isFound(0, isWaiting ? 1 : 0);
    }

    /** Resets the count, because the lack of progress has a known, transient cause. */
    void reset() {
        checks = 0;
    }
}
