package io.statehouse.raft;

/**
 * A joining node, which receives the state from the leader and becomes a voter once it has caught up.
 *
 * @param lagEntries log entries that it does not have yet
 * @param copiedBytes bytes sent of the snapshot in flight, or 0 if there is none
 * @param copyBytes the size of that snapshot, or 0 if there is none
 */
public record Newcomer(Member member, long lagEntries, long copiedBytes, long copyBytes) {}
