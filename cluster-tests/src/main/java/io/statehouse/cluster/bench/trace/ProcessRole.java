package io.statehouse.cluster.bench.trace;

/** What a process does for a commit. */
public enum ProcessRole {
    /** Makes it and waits. */
    CLIENT,
    /** Takes it and answers. */
    LEADER,
    /** Has to have it on its disk before it is acknowledged. */
    FOLLOWER
}
