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
 * The state machine of this replica, which a snapshot may replace while others read it.
 *
 * <p>The apply thread and the readers share the read lock, because the state machine lets one thread write beside many
 * that read; replacing or closing it takes the write lock and so waits for all of them. Pausing waits for the
 * entry being applied and for no reader, because Ratis pauses while it holds the lock that heartbeats need.
 */
public final class LiveState implements AutoCloseable {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** Guarded by the lock: a closed state machine is never used. */
    private @Nullable StateMachine state;

    /** Held while an entry is applied. */
    private final ReentrantLock applyLock = new ReentrantLock();

    /** Guarded by the apply lock: nothing is applied between the end of one state and the start of the next. */
    private boolean isPaused;

    /** Asks the present state machine a question; it cannot be replaced before the answer is complete. */
    public <T> T query(Function<StateMachine, T> question) {
        lock.readLock().lock();
        try {
            return question.apply(open());
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Applies a batch; null when the state is about to be replaced, because the entry is then part of the new one. */
    @Nullable
    public Applied execute(LogPosition position, LoggedBatch batch) {
        return unlessPaused(machine -> {
            List<CommittedTransaction> commits = new ArrayList<>();
            var replies = machine.execute(position, batch, commits::add);
            return new Applied(replies, machine.view().at(), commits);
        });
    }

    /** Passes over a log entry that carries no commands; false when the state is about to be replaced. */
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

    /** Stops applying, after the entry that is being applied, or applies again; questions are answered all the while. */
    void setPaused(boolean paused) {
        applyLock.lock();
        try {
            isPaused = paused;
        } finally {
            applyLock.unlock();
        }
    }

    /** Closes the present state machine, if there is one, and goes on with the one that the opener returns. */
    public void replace(Supplier<StateMachine> opener) {
        lock.writeLock().lock();
        try {
            closeMachine();
            state = opener.get();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Like {@link #replace}, but only if the state is open and the condition holds while nobody uses it. Returns whether it did. */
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

    /** What applying one entry gave: a reply per command, the commit the state has come to, and the commits that it made. */
    public record Applied(List<Reply> replies, CommitTs at, List<CommittedTransaction> commits) {}
}
