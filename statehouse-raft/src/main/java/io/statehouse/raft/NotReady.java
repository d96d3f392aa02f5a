package io.statehouse.raft;

/**
 * The reason why a node is not ready: it is a leader that would reject writes, or it has not caught up with a leader.
 *
 * @param text an explanation for operators
 */
public record NotReady(Reason reason, String text) {
    /** A reason code, shared by {@code /readyz}, health checks, doctor, metrics and alerts. */
    public enum Reason {
        STARTING,
        STOPPING,
        /** This node has not been added to the cluster, or has been removed. */
        NOT_A_MEMBER,
        /** No leader is known. */
        NO_LEADER,
        /** The leader has no contact with a majority of the voters. */
        NO_MAJORITY,
        /** The leader has not yet applied the entries of earlier terms, or a follower the leader's recent commits. */
        CATCHING_UP,
        /** The leader has no trusted time with which to stamp commits. */
        LOG_TIME,
        /** The leader is transferring leadership and rejects writes until the transfer ends. */
        HANDING_OVER,
        /** The leader's command queue is full. */
        QUEUE_FULL,
        /** The leader's free disk space is below the reserve that is kept for deletes. */
        DISK_FULL,
        /** The node has reached its limit of in-flight calls. */
        CALLS_FULL
    }

    @Override
    public String toString() {
        return text + " (" + reason + ")";
    }
}
