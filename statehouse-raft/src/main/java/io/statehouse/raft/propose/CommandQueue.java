package io.statehouse.raft.propose;

import io.statehouse.raft.LogException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the commands of many callers, bounded by bytes, and hands them to one proposer in batches.
 *
 * <p>Commands are taken round-robin by caller, so a busy caller delays only itself, and each caller's commands stay in
 * order. A caller with more than one queued command may use at most {@value #TIMES_FREE} times the free bytes. A batch
 * contains at most one part of a large value, so that parts do not delay other commands.
 */
public final class CommandQueue {
    /** The queue reports itself as full with less room than this, although a smaller command may still fit. */
    private static final long TYPICAL_COMMAND_BYTES = 1 << 10;

    private static final int TIMES_FREE = 3;

    /** True on a thread that is in {@link #addTogether}. */
    private static final ThreadLocal<Boolean> IS_ADDING_MORE = ThreadLocal.withInitial(() -> false);

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasBatch = lock.newCondition();

    /**
     * The callers that have commands, in round-robin order; empty while the queue is closed. {@link #bytes} and {@link
     * #size} are totals over all callers. The lock guards this field and all below.
     */
    private final LinkedHashMap<String, Line> waiting = new LinkedHashMap<>();

    private long bytes;
    private int size;

    /** Whether a batch has been taken but not {@link #settled}: it is neither queued nor registered as in flight. */
    private boolean isTaken;

    /** Commands that have been proposed and have no reply yet. */
    private int inFlight;

    /** The limits of the batch that the proposer is waiting for. */
    private int commandsAwaited;

    private long bytesAwaited;

    /** Null while the queue is open. Called for each rejection, because the leader hint changes. */
    private @Nullable Supplier<LogException> closedBecause;

    /** The commands of one caller. */
    private static final class Line {
        private final ArrayDeque<PendingCommand> commands = new ArrayDeque<>(1);
        private long bytes;
    }

    /** Creates a queue that is initially closed with the given reason. */
    public CommandQueue(long bytesMax, Supplier<LogException> closedBecause) {
        this.bytesMax = bytesMax;
        this.closedBecause = closedBecause;
    }

    /** Adds a command, or fails its reply when the queue is closed or full. */
    public void add(PendingCommand command) {
        LogException refusal = tryAdd(command);
        if (refusal != null) {
            command.reply().completeExceptionally(refusal);
        }
    }

    /**
     * Runs an action that adds several commands, and wakes the proposer only after the last. Other threads are not
     * delayed, and may wake it earlier.
     */
    void addTogether(Runnable additions) {
        IS_ADDING_MORE.set(true);
        try {
            additions.run();
        } finally {
            IS_ADDING_MORE.set(false);
            lock.lock();
            try {
                signalIfBatchIsReady();
            } finally {
                lock.unlock();
            }
        }
    }

    private @Nullable LogException tryAdd(PendingCommand command) {
        lock.lock();
        try {
            if (closedBecause != null) {
                return closedBecause.get();
            }
            Line line = waiting.get(command.caller());
            long free = bytesMax - bytes - command.bytes();
            long own = command.bytes() + (line == null ? 0 : line.bytes);
            if (size > 0 && (free < 0 || (line != null && own > TIMES_FREE * free))) {
                return new LogException.QueueFull(bytesMax, bytes + command.bytes(), command.caller(), own);
            }
            if (line == null) {
                line = new Line();
                waiting.put(command.caller(), line);
            }
            line.commands.add(command);
            line.bytes += command.bytes();
            bytes += command.bytes();
            size++;
            if (!IS_ADDING_MORE.get()) {
                signalIfBatchIsReady();
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a batch and takes it, within the limits. A single command always fits.
     *
     * <p>If nothing is in flight, one command makes a batch. Otherwise this waits for as many commands as are in
     * flight, or for a full batch, because an entry costs every member much more than a command does.
     */
    public List<PendingCommand> take(int commandsMax, int batchBytesMax) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            commandsAwaited = commandsMax;
            bytesAwaited = batchBytesMax;
            while (!isBatchReady()) {
                hasBatch.await();
            }
            var batch = new ArrayList<PendingCommand>(Math.min(commandsMax, size));
            long batchBytes = 0;
            boolean hasPart = false;
            var later = new ArrayDeque<Map.Entry<String, Line>>(0);
            while (!waiting.isEmpty() && batch.size() < commandsMax) {
                Line line = waiting.firstEntry().getValue();
                PendingCommand next = line.commands.element();
                if (hasPart && next.isPart()) {
                    later.push(waiting.pollFirstEntry());
                    continue;
                }
                if (!batch.isEmpty() && batchBytes + next.bytes() > batchBytesMax) {
                    break;
                }
                hasPart |= next.isPart();
                line.commands.remove();
                line.bytes -= next.bytes();
                size--;
                batch.add(next);
                batchBytes += next.bytes();
                endTurn(next.caller(), line);
            }
            later.forEach(line -> waiting.putFirst(line.getKey(), line.getValue()));
            bytes -= batchBytes;
            isTaken = true;
            return batch;
        } finally {
            lock.unlock();
        }
    }

    private boolean isBatchReady() {
        return size > 0 && (size >= Math.min(inFlight, commandsAwaited) || bytes >= bytesAwaited);
    }

    private void signalIfBatchIsReady() {
        if (isBatchReady()) {
            hasBatch.signal();
        }
    }

    private void endTurn(String caller, Line line) {
        if (line.commands.isEmpty()) {
            waiting.remove(caller);
        } else if (waiting.size() > 1) {
            waiting.putLast(caller, line);
        }
    }

    /** Records that the last batch taken is now registered as in flight. */
    public void settled() {
        lock.lock();
        try {
            isTaken = false;
        } finally {
            lock.unlock();
        }
    }

    /** Adjusts the number of commands in flight. */
    void countInFlight(int change) {
        lock.lock();
        try {
            inFlight += change;
            signalIfBatchIsReady();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether a batch has been taken but is not yet registered as in flight. */
    boolean isBetween() {
        lock.lock();
        try {
            return isTaken;
        } finally {
            lock.unlock();
        }
    }

    public void open() {
        lock.lock();
        try {
            closedBecause = null;
        } finally {
            lock.unlock();
        }
    }

    /** Fails the queued commands and rejects new ones, both with the given reason. */
    public void close(Supplier<LogException> reason) {
        List<PendingCommand> refused;
        lock.lock();
        try {
            closedBecause = reason;
            refused = waiting.values().stream()
                    .flatMap(line -> line.commands.stream())
                    .toList();
            waiting.clear();
            bytes = 0;
            size = 0;
        } finally {
            lock.unlock();
        }
        refused.forEach(command -> command.reply().completeExceptionally(reason.get()));
    }

    boolean isOpen() {
        lock.lock();
        try {
            return closedBecause == null;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether a command of typical size would be rejected. */
    boolean isFull() {
        lock.lock();
        try {
            return size > 0 && bytes + TYPICAL_COMMAND_BYTES > bytesMax;
        } finally {
            lock.unlock();
        }
    }

    int size() {
        lock.lock();
        try {
            return size;
        } finally {
            lock.unlock();
        }
    }
}
