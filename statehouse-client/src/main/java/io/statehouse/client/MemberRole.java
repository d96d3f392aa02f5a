package io.statehouse.client;

/** The current Raft role of a cluster member. */
public enum MemberRole {
    /** Orders and replicates writes. */
    LEADER,
    /** Replicates the log, votes, and can become leader. */
    FOLLOWER,
    /** Is requesting votes in an election. */
    CANDIDATE,
    /** Replicates the log without voting. */
    LISTENER,
    /** Is catching up and will then become a voter. */
    JOINING,
    /** The responding node does not know the member's role. */
    UNKNOWN
}
