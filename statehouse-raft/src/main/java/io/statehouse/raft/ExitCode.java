package io.statehouse.raft;

/** The exit codes of a member's process. */
public enum ExitCode {
    OK(0),
    BAD_CONFIGURATION(64),
    /** The data directory belongs to another node or cluster, or is not allowed to bootstrap a new cluster. */
    IDENTITY_REFUSED(65),
    /** The Raft log is corrupt or is missing entries. */
    LOG_DAMAGED(66),
    /** This member's stored vote or cluster identity is unreadable. */
    METADATA_DAMAGED(67),
    /** The backup is damaged or incomplete, or is not a backup. */
    BACKUP_REFUSED(68),
    /** The cluster has removed this member. */
    REMOVED(69),
    /** An audit log failed verification. */
    AUDIT_DAMAGED(70),
    /** A disk read, write or fsync failed. */
    STORAGE_FAILED(75),
    /** Applying an entry failed, the state diverged, or the log contains an unsupported entry. */
    STATE_UNTRUSTED(76),
    /** The process was alive, but its replica had stopped working. */
    ZOMBIE(77),
    /** Another process uses the data directory or the port. */
    ALREADY_RUNNING(78);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }
}
