package io.statehouse.raft;

/**
 * Hears what a log does, while it does it. Called by the log's own threads, which wait for it: it must be quick, must not
 * block and must not throw. Times are in nanoseconds.
 */
public interface LogObserver {
    /** Hears and forgets. */
    LogObserver NONE = new LogObserver() {};

    /**
     * The leader hands a batch of commands to Raft as one entry.
     *
     * @param bytes of the entry
     * @param queuedNanos how long the first of the commands has waited
     */
    default void proposed(int commands, int bytes, long queuedNanos) {}

    /** A batch that this member proposed is on the disks of a majority and applied here, this long after it was proposed. */
    default void replicated(long nanos) {}

    /** This replica has applied a batch, whichever member proposed it. */
    default void applied(int commands, long nanos) {}

    /** This replica has forced its state to the disk. */
    default void flushed(long nanos) {}
}
