package io.statehouse.cluster.bench.trace;

/** The role of a process in a commit. */
public enum ProcessRole {
    /** Sends the commit and waits. */
    CLIENT,
    /** Receives the commit and responds. */
    LEADER,
    /** Must store the commit on disk before it is acknowledged. */
    FOLLOWER
}
