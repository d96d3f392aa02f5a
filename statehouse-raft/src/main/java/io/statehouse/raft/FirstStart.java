package io.statehouse.raft;

/** The startup behavior for an empty data directory. An initialized directory keeps its identity. */
public enum FirstStart {
    /** Refuses to start: an unexpectedly empty directory means that the disk was lost or is not mounted. */
    REFUSED,
    /** Becomes a founding member of a new cluster. */
    FOUND,
    /** Joins a running cluster, and copies its state once an operator adds this node. */
    JOIN
}
