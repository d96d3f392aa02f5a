package io.statehouse.node.caller;

import io.statehouse.node.error.Refusals;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The caller of a request, and its deadline.
 *
 * @param deadlineNanos in terms of {@link System#nanoTime}
 * @param threads runs tasks for this caller, scheduled fairly among callers
 */
public record CallContext(Authority authority, Hop hop, long deadlineNanos, HangUp hangUp, Executor threads) {
    /** Creates a context for a caller that never cancels. */
    public CallContext(Authority authority, Hop hop, long deadlineNanos, Executor threads) {
        this(authority, hop, deadlineNanos, () -> false, threads);
    }

    /** Creates a context whose tasks run on the submitting thread. */
    public CallContext(Authority authority, Hop hop, long deadlineNanos) {
        this(authority, hop, deadlineNanos, Runnable::run);
    }

    /** Reports whether the caller has canceled the call. */
    @FunctionalInterface
    public interface HangUp {
        /** Returns whether the call was canceled. Thread-safe. */
        boolean isCanceled();

        /**
         * Registers a short action to run on cancellation, until the result is closed. The action never runs if the
         * transport does not report cancellation.
         */
        default Listening then(Runnable action) {
            return () -> {};
        }
    }

    /** A registered action; closing it removes it. */
    @FunctionalInterface
    public interface Listening extends AutoCloseable {
        @Override
        void close();
    }

    /** The origin of a call, which determines whether it may be forwarded. */
    public enum Hop {
        /** From a client that knows this node only. */
        FREE,
        /** From a client that tracks the leader itself and expects a redirect. */
        LEADER_AWARE,
        /** Forwarded here because this node holds the staged transaction; may still be forwarded to the leader. */
        AT_HOME,
        /** Forwarded here because this node was the leader; never forwarded again. */
        AT_LEADER,
        /** Like {@link #AT_LEADER}, with this node's forwarding key: a member's agent layer computed the commit. */
        METHOD_AT_LEADER
    }

    /** Returns this context with tasks that run on the submitting thread. */
    public CallContext inline() {
        return new CallContext(authority, hop, deadlineNanos, hangUp, Runnable::run);
    }

    /** Returns whether this node may forward the call to the leader. */
    public boolean mayForward() {
        return hop == Hop.FREE || hop == Hop.AT_HOME;
    }

    /** Returns whether this node may forward the call to the home node of a staged transaction. */
    public boolean mayForwardToHome() {
        return hop == Hop.FREE || hop == Hop.LEADER_AWARE;
    }

    /** Returns whether another node forwarded the call to the leader; that node accounts for the call. */
    public boolean isAtLeader() {
        return hop == Hop.AT_LEADER || hop == Hop.METHOD_AT_LEADER;
    }

    /** Returns whether the caller has canceled, in which case no further attempt should be made. */
    public boolean hasHungUp() {
        return hangUp.isCanceled();
    }

    /** Throws if the call was canceled or its deadline passed while it was queued. */
    public void requireWaiting() {
        if (hasHungUp() || isLate()) {
            throw Refusals.notReady("the call timed out or was cancelled before this node started it");
        }
    }

    public boolean isLate() {
        return deadlineNanos - System.nanoTime() <= 0;
    }

    /** Returns the time until the deadline, at least 1 ms so that a late call fails at its next wait. */
    public Duration timeLeft() {
        Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
        return left.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : left;
    }
}
