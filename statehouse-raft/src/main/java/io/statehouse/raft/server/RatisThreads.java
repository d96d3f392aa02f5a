package io.statehouse.raft.server;

import org.apache.ratis.util.Daemon;

/**
 * The group of the threads that Ratis keeps for a member. Ratis does not notice when one of them fails: a leader without its
 * event thread goes on leading and commits nothing.
 */
final class RatisThreads extends ThreadGroup {
    private final Thread.UncaughtExceptionHandler onFailure;

    RatisThreads(String memberId, Thread.UncaughtExceptionHandler onFailure) {
        super(memberId);
        this.onFailure = onFailure;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        // Pools that one of these threads is the first to use are in this group, too, and replace what fails.
        if (thread instanceof Daemon) {
            onFailure.uncaughtException(thread, failure);
        } else {
            super.uncaughtException(thread, failure);
        }
    }
}
