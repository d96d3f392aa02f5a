package io.statehouse.raft;

/**
 * Listens to log events. The log's own threads call it synchronously, so it must be fast and must not block or throw.
 * Durations are in nanoseconds.
 */
public interface LogObserver {
    /** Ignores all events. */
    LogObserver NONE = new LogObserver() {};

    /**
     * Called when the leader submits a batch of commands to Raft as one entry.
     *
     * @param bytes the size of the entry
     * @param queuedNanos how long the first command was queued
     */
    default void proposed(int commands, int bytes, long queuedNanos) {}

    /** Called when a batch proposed here is durable on a majority and applied here, with the time since proposal. */
    default void replicated(long nanos) {}

    /** Called when this replica has applied a batch, whichever member proposed it. */
    default void applied(int commands, long nanos) {}

    /** Called when this replica has flushed its state to disk. */
    default void flushed(long nanos) {}
}
