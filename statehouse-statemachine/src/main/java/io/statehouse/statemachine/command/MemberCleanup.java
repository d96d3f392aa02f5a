package io.statehouse.statemachine.command;

import io.statehouse.statemachine.CommitTs;

/**
 * How far one member has removed erased data from its disk.
 *
 * @param peerId the Raft peer id, which differs after a member was replaced under the same name
 * @param cleanThrough the disk holds no data of erasures that finished at or before this commit
 * @param cleanMillis when the member's last cleanup ended; 0 = never
 * @param isRemoved whether the member has left the cluster, so that nothing cleans its disk
 * @param waitingFor what its next cleanup waits for; empty if nothing
 */
public record MemberCleanup(
        String peerId, CommitTs cleanThrough, long cleanMillis, boolean isRemoved, String waitingFor) {
    /** Returns whether the disk is clean of the erasure that finished at this commit. */
    public boolean covers(CommitTs finished) {
        return !finished.isAfter(cleanThrough);
    }
}
