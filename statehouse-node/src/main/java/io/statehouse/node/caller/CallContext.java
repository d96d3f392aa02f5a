package io.statehouse.node.caller;

import io.statehouse.node.error.Refusals;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The caller of a request, and its deadline.
 *
 * @param deadlineNanos in terms of {@link System#nanoTime}
 * @param threads work for the caller when it is the caller's turn
 */
public record CallContext(Authority authority, Hop hop, long deadlineNanos, HangUp hangUp, Executor threads) {
    /** One who waits until the deadline. */
    public CallContext(Authority authority, Hop hop, long deadlineNanos, Executor threads) {
        this(authority, hop, deadlineNanos, () -> false, threads);
    }

    /** One for whom nothing is done but in the thread that asks. */
    public CallContext(Authority authority, Hop hop, long deadlineNanos) {
        this(authority, hop, deadlineNanos, Runnable::run);
    }

    /** Tells whether a caller has ended the call. */
    @FunctionalInterface
    public interface HangUp {
        /** Any thread may ask. */
        boolean isSo();

        /** Runs a short action when the caller hangs up, unless the result is closed before; never where the transport does not report it. */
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

    /** How far a call may still travel. */
    public enum Hop {
        /** From a client that knows this node only. */
        FREE,
        /** From a client that follows the leader by itself and wants to be told who it is. */
        LEADER_AWARE,
        /** From another node, because the transaction it is about lives here; the leader may still be asked. */
        AT_HOME,
        /** From another node, because this one led: it ends here. */
        AT_LEADER,
        /** Like {@link #AT_LEADER}, with this node's forwarding key: a member's agent layer computed the commit. */
        METHOD_AT_LEADER
    }

    /** Whether this node may ask the leader on the caller's behalf. */
    public boolean mayForward() {
        return hop == Hop.FREE || hop == Hop.AT_HOME;
    }

    /** Whether this node may ask the home of a transaction on the caller's behalf. */
    public boolean mayGoHome() {
        return hop == Hop.FREE || hop == Hop.LEADER_AWARE;
    }

    /** Whether another node speaks for the caller and counts the call. */
    public boolean isAtLeader() {
        return hop == Hop.AT_LEADER || hop == Hop.METHOD_AT_LEADER;
    }

    /** Whether the caller has ended the call, so that nothing more should be tried for it. */
    public boolean hasHungUp() {
        return hangUp.isSo();
    }

    /** Refuses to work for a caller who has gone, or who must have given up while the call waited for its turn. */
    public void requireWaiting() {
        if (hasHungUp() || isLate()) {
            throw Refusals.notReady("the call timed out or was cancelled before this node started it");
        }
    }

    public boolean isLate() {
        return deadlineNanos - System.nanoTime() <= 0;
    }

    /** What is left of the deadline; at least a millisecond, so that a late call fails where it waits. */
    public Duration timeLeft() {
        Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
        return left.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : left;
    }
}
