package io.statehouse.raft.backup;

import io.statehouse.statemachine.CommitTs;

/** The point in a backup's history at which a restored cluster starts. */
public sealed interface RestorePoint {
    /** The last commit of the backup. */
    record End() implements RestorePoint {}

    /** The state immediately after a commit. */
    record AtCommit(CommitTs at) implements RestorePoint {}

    /**
     * The state after the latest commit at or before an instant.
     *
     * @param wallMillis milliseconds since the epoch
     */
    record AtTime(long wallMillis) implements RestorePoint {}
}
