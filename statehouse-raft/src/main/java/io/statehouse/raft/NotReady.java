package io.statehouse.raft;

/**
 * The reason why a node is not ready: it is a leader that would reject writes, or it has not caught up with a leader.
 *
 * @param text an explanation for operators
 */
public record NotReady(Reason reason, String text) {
    /** A reason code, shared by {@code /readyz}, health checks, doctor, metrics and alerts. The comments are published in docs/operations.md. */
    public enum Reason {
        /** The node is starting. Wait. */
        STARTING,
        /** The node is stopping. */
        STOPPING,
        /** The node has not been added to the cluster, or has been removed. Add it. */
        NOT_A_MEMBER,
        /** No leader is known. Start the unreachable members that the message lists. */
        NO_LEADER,
        /** The leader has no contact with a majority of the voters. Start the members that the message lists. */
        NO_MAJORITY,
        /** The node has not yet applied the latest commits. If that lasts, check its disk and network. */
        CATCHING_UP,
        /** The leader has no trusted time with which to stamp commits. Check the clocks of all members. */
        LOG_TIME,
        /** The leader is transferring leadership. Wait. */
        HANDING_OVER,
        /** The leader's command queue is full. Reduce writes, and check its disk latency. */
        QUEUE_FULL,
        /** The leader's free disk space is below {@code disk.reserve.bytes}. Free space. */
        DISK_FULL,
        /** The node has reached its limit of in-flight calls. Its log names the caller. */
        CALLS_FULL
    }

    @Override
    public String toString() {
        return text + " (" + reason + ")";
    }
}
