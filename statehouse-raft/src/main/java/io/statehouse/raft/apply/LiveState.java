package io.statehouse.raft.apply;

import io.statehouse.raft.LogException;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds this replica's state machine, which a snapshot may replace while it is being read.
 *
 * <p>The apply thread and the readers share the read lock, because the state machine allows one writer alongside many
 * readers. Replacing or closing it takes the write lock. Pausing waits for the entry being applied but not for readers,
 * because Ratis pauses while holding a lock that heartbeats need.
 */
public final class LiveState implements AutoCloseable {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** Guarded by the lock: a closed state machine is never used. */
    private @Nullable StateMachine state;

    /** Held while an entry is applied. */
    private final ReentrantLock applyLock = new ReentrantLock();

    /** Guarded by the apply lock. Set while the state is being replaced, so that no entry is applied. */
    private boolean isPaused;

    /** Runs a query on the current state machine, which cannot be replaced until the query returns. */
    public <T> T query(Function<StateMachine, T> question) {
        lock.readLock().lock();
        try {
            return question.apply(open());
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Applies a batch. Returns null if the state is about to be replaced by one that includes the entry. */
    @Nullable
    public Applied execute(LogPosition position, LoggedBatch batch) {
        return unlessPaused(machine -> {
            List<CommittedTransaction> commits = new ArrayList<>();
            var replies = machine.execute(position, batch, commits::add);
            return new Applied(replies, machine.view().at(), commits);
        });
    }

    /** Skips a log entry that has no commands. Returns false if the state is about to be replaced. */
    boolean skip(LogPosition position) {
        return unlessPaused(machine -> {
                    machine.skip(position);
                    return position;
                })
                != null;
    }

    private <T> @Nullable T unlessPaused(Function<StateMachine, T> act) {
        applyLock.lock();
        try {
            return isPaused ? null : query(act);
        } finally {
            applyLock.unlock();
        }
    }

    /** Pauses applying after the current entry, or resumes it. Queries are not affected. */
    void setPaused(boolean paused) {
        applyLock.lock();
        try {
            isPaused = paused;
        } finally {
            applyLock.unlock();
        }
    }

    /** Closes the current state machine, if any, and replaces it with the one that the opener returns. */
    public void replace(Supplier<StateMachine> opener) {
        lock.writeLock().lock();
        try {
            closeMachine();
            state = opener.get();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Calls {@link #replace} if the state is open and the condition holds under the write lock. Returns whether the
     * state was replaced.
     */
    boolean replaceIf(BooleanSupplier condition, Supplier<StateMachine> opener) {
        lock.writeLock().lock();
        try {
            boolean isReplaced = state != null && condition.getAsBoolean();
            if (isReplaced) {
                replace(opener);
            }
            return isReplaced;
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            closeMachine();
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void closeMachine() {
        if (state != null) {
            state.close();
            state = null;
        }
    }

    private StateMachine open() {
        if (state == null) {
            throw new LogException.Unavailable("the state of this member is not open", null);
        }
        return state;
    }

    /** The result of applying an entry: one reply per command, the last commit, and the commits that it created. */
    public record Applied(List<Reply> replies, CommitTs at, List<CommittedTransaction> commits) {}
}
