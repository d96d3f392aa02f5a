package io.statehouse.raft.server;

/**
 * Notices that something has to go on and does not: a number stands below another one at many looks in turn.
 *
 * <p>Looks are counted and not seconds, because a process that was stopped itself has missed nothing. For one thread.
 */
final class StallDetector {
    private final int checksMax;
    private long reached = Long.MIN_VALUE;
    private int checks;

    /** @param checksMax so many looks without progress are a standstill */
    StallDetector(int checksMax) {
        this.checksMax = checksMax;
    }

    boolean isFound(long present, long due) {
        checks = present == reached && present < due ? checks + 1 : 0;
        reached = present;
        return checks >= checksMax;
    }

    /** Returns whether a condition that should pass has held for the allowed number of checks. */
    boolean isFound(boolean isWaiting) {
        return isFound(0, isWaiting ? 1 : 0);
    }

    /** There is a reason for it that passes: looks count from now on. */
    void excuse() {
        checks = 0;
    }
}
