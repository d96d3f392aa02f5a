package io.statehouse.raft.server;

import org.apache.ratis.util.Daemon;

/**
 * The thread group of a member's Ratis threads. Ratis does not notice when one of them dies: a leader without its event
 * thread stays leader but commits nothing.
 */
final class RatisThreads extends ThreadGroup {
    private final Thread.UncaughtExceptionHandler onFailure;

    RatisThreads(String memberId, Thread.UncaughtExceptionHandler onFailure) {
        super(memberId);
        this.onFailure = onFailure;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        // Pools first used by one of these threads also join this group, but they replace their failed threads.
        if (thread instanceof Daemon) {
            onFailure.uncaughtException(thread, failure);
        } else {
            super.uncaughtException(thread, failure);
        }
    }
}
