package io.statehouse.raft.membership;

import java.util.Collection;

/**
 * Assigns each voter its own slice of the election timeout range, in name order.
 *
 * <p>Two simultaneous candidates split the vote, and each waits another full timeout. Raft randomizes timeouts to make
 * this rare. Here each voter picks a random timeout from its own slice, with a gap to the next slice, so the survivors
 * of a failed leader do not collide.
 */
public final class ElectionOrder {
    // Only the middle half of each slice is used, which leaves a gap long enough for a vote.
    private static final double PART_BEGIN = 0.25;
    private static final double PART_USED = 0.5;

    private ElectionOrder() {}

    /**
     * Returns the number of possible candidates whose names sort before this voter's.
     *
     * @param leader the unresponsive leader, which is not a candidate; empty if unknown
     */
    public static int rank(String self, String leader, Collection<String> voters) {
        return (int) voters.stream()
                .filter(voter -> !voter.equals(leader) && voter.compareTo(self) < 0)
                .count();
    }

    public static int turns(String leader, Collection<String> voters) {
        return (int) voters.stream().filter(voter -> !voter.equals(leader)).count();
    }

    /**
     * Returns the election timeout of the voter with this rank.
     *
     * @param turns the number of possible candidates; at least 1
     * @param minMs the minimum timeout, in milliseconds
     * @param maxMs the maximum timeout, in milliseconds
     * @param random a value between 0 and 1 that selects a point in the voter's slice
     * @return milliseconds, from {@code minMs} to {@code maxMs}
     */
    public static long timeoutMs(int rank, int turns, long minMs, long maxMs, double random) {
        double part = (double) (maxMs - minMs) / Math.max(1, turns);
        double turn = Math.min(rank, Math.max(0, turns - 1)) + PART_BEGIN + PART_USED * random;
        return minMs + Math.round(part * turn);
    }
}
