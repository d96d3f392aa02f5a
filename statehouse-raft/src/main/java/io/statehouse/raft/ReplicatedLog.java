package io.statehouse.raft;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.journal.JournalQuery;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The port to replication: commands go in, replies come out in the order the cluster agreed on, and the state they made
 * can be read here.
 *
 * <p>Futures fail with a {@link LogException} only.
 */
public interface ReplicatedLog extends AutoCloseable {
    /** Joins the cluster. Returns when this replica runs; not when there is a leader. */
    void start();

    /**
     * Replicates a command and answers with its reply, which is durable on a majority. Only the leader can: elsewhere the
     * future fails with {@link LogException.NotLeader}.
     */
    CompletableFuture<Reply> propose(Command command);

    /** The same for one of many callers, whose commands take turns while they wait. */
    default CompletableFuture<Reply> propose(String caller, Command command) {
        return propose(command);
    }

    /**
     * The same for a caller who does nothing with a commit but tell of it: the thread that applies entries may complete the
     * future with a {@link Reply.Committed}. What hangs on the future must be short, must not ask this log, and must run no
     * code of a user.
     */
    default CompletableFuture<Reply> proposeInline(String caller, Command command) {
        return propose(caller, command);
    }

    /**
     * Completes when this replica's state holds every commit that was acknowledged anywhere before this call. Works on any
     * member; a follower asks the leader for one confirmed round. What hangs on the future runs in a thread of the log and
     * must be short.
     */
    CompletableFuture<Void> awaitReadable();

    /** Completes when this replica has applied the commit. The caller bounds the wait; cancelling the future frees it. */
    CompletableFuture<Void> awaitApplied(CommitTs at);

    /**
     * Completes when this replica has applied a commit of the scope at or after {@code from}, or may have. The caller bounds
     * the wait; cancelling the future frees it.
     */
    default CompletableFuture<Void> awaitCommit(JournalQuery.Scope scope, CommitTs from) {
        return awaitApplied(from);
    }

    /**
     * Asks the state of this replica a question. The answer must be complete when the function returns: the state machine
     * may be replaced by a snapshot afterwards. Keep questions short; page through long ones.
     */
    <T> T query(Function<StateMachine, T> question);

    /** Who leads and who belongs, as this member knows it. */
    ClusterView cluster();

    /** Who leads, as this member knows it: what calls ask for, without the cost of a whole view. */
    default Leadership leadership() {
        ClusterView view = cluster();
        return new Leadership(view.self(), view.role(), view.leader());
    }

    /** Why this member would refuse a write if it leads, or why it knows no leader; null when nothing is in the way. */
    default @Nullable NotReady notReady() {
        ClusterView view = cluster();
        if (view.leader() == null) {
            return new NotReady(NotReady.Reason.NO_LEADER, LogException.NotLeader.UNKNOWN);
        }
        return view.role() == ClusterView.Role.LEADER && !view.isReady()
                ? new NotReady(
                        NotReady.Reason.CATCHING_UP, "this leader has not yet applied the entries of earlier terms")
                : null;
    }

    /** What this replica can say of itself; for metrics, so it is asked seldom. */
    default LogFigures figures() {
        return LogFigures.NONE;
    }

    /**
     * Whether this replica finds itself among the members. One that does not is waiting to be let in, or was removed and not
     * told yet: what it holds may be old for ever.
     */
    default boolean isMember() {
        return true;
    }

    /**
     * Fetches another member's forwarding key: a random secret that changes at each start and is served on the Raft port only.
     * Presenting it at that member's API proves that a request comes from a member and not from a client.
     */
    default CompletableFuture<Long> readForwardingKey(Member member) {
        return CompletableFuture.failedFuture(new LogException.Unavailable("this log has no other members", null));
    }

    /** Returns whether the key is this member's current forwarding key. */
    default boolean isForwardingKey(long key) {
        return false;
    }

    /** The time by which keys expire and commits are dated, as far as this member knows it. It does not jump with one clock. */
    default InstantSource logTime() {
        return InstantSource.system();
    }

    /**
     * How far log time, by which keys expire and commits are dated, is ahead of the members' clocks; zero when it is not. It is after
     * the clocks were ahead for long, and runs slower until they have caught up.
     */
    default Duration logTimeAhead() {
        return Duration.ZERO;
    }

    /**
     * Sets log time back to the members' clocks and completes with how far it was ahead. Only the leader can. Commits after it have
     * lower wall times than those of the time that was wrong.
     */
    default CompletableFuture<Duration> resetLogTime() {
        return CompletableFuture.completedFuture(Duration.ZERO);
    }

    /** Hands leadership to a member and completes with its id when it leads. Null = any other voter. */
    CompletableFuture<String> transferLeadership(@Nullable String memberId);

    /**
     * Changes who belongs to the cluster; only the leader can. Completes when the change is committed, which for a new
     * member is after it has copied the state: the caller bounds its patience, and may ask again until it is done. Fails
     * with {@link LogException.ChangeRefused} when it would be unsafe.
     */
    CompletableFuture<Void> change(MembershipChange change);

    /**
     * Forces this replica's state to the disk now, and purges its Raft log behind it as far as whole files allow.
     * Completes when it is done; fails with {@link LogException.NoFiles} when this log keeps its state in memory.
     */
    default CompletableFuture<SnapshotTaken> takeSnapshot() {
        return CompletableFuture.failedFuture(
                new LogException.NoFiles("this node keeps its state in memory, so there is nothing to flush"));
    }

    /**
     * Starts the disk cleanup for all finished erasures now, instead of at the next hourly turn, and returns at once. It has effect
     * only on the leader and is forgotten when the leader changes, so repeat it while waiting for a receipt.
     */
    default void requestScrub() {}

    /**
     * A copy of this replica's present state, proven, to be sent elsewhere; it holds what this replica has applied, so wait
     * first. Blocks for as long as it takes to read all of the state. Close it.
     *
     * @throws LogException.Unavailable when it cannot be made
     * @throws LogException.NoFiles when this log keeps its state in memory
     */
    default StateCopy copy() {
        throw new LogException.NoFiles("this node keeps its state in memory, so there are no files to copy");
    }

    /** Hands leadership over if this member leads, then leaves. */
    @Override
    void close();
}
