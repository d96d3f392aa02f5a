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
 * Pending commands of many callers, bounded by bytes and handed to one proposer in batches.
 *
 * <p>Callers take turns, a command each, so one that brings many waits for itself; those of one caller keep their order. With more
 * than one command waiting, a caller has at most {@value #TIMES_FREE} times the bytes that are free. A batch has one part of a large
 * value at most, however many wait: other commands shall not wait for them.
 */
public final class CommandQueue {
    /** With less room than this the queue is full, though a smaller command may still be taken. */
    private static final long TYPICAL_COMMAND_BYTES = 1 << 10;

    private static final int TIMES_FREE = 3;

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasBatch = lock.newCondition();

    /**
     * By caller, in the order of their next turns; only callers with a command are in it. Guarded by the lock, as all below:
     * {@link #bytes} and {@link #size} are of all, and it is empty while closed.
     */
    private final LinkedHashMap<String, Line> waiting = new LinkedHashMap<>();

    private long bytes;
    private int size;

    /** A batch was taken and is not yet {@link #settled}: it neither waits here nor is known as under way. */
    private boolean isTaken;

    /** Commands that were proposed and are not answered yet. */
    private int inFlight;

    /** The caps of the batch that the proposer waits for. */
    private int commandsAwaited;

    private long bytesAwaited;

    /** Null = open. Asked for each refusal, because who leads instead changes. */
    private @Nullable Supplier<LogException> closedBecause;

    /** The commands of one caller. */
    private static final class Line {
        private final ArrayDeque<PendingCommand> commands = new ArrayDeque<>(1);
        private long bytes;
    }

    /** Starts closed for the reason. */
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
            signalIfBatchIsReady();
            return null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a batch and takes it, within the caps; one command always fits.
     *
     * <p>While nothing is under way, one command is a batch. Otherwise it takes as many as are under way, or a full batch: an entry
     * costs every member much more than a command does.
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

    /** What was taken last is known as under way. */
    public void settled() {
        lock.lock();
        try {
            isTaken = false;
        } finally {
            lock.unlock();
        }
    }

    /** So many more commands are under way, or fewer. */
    void countInFlight(int change) {
        lock.lock();
        try {
            inFlight += change;
            signalIfBatchIsReady();
        } finally {
            lock.unlock();
        }
    }

    /** Whether a batch is in the taker's hands only. */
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

    /** Refuses what comes from now on and fails what waits, for the same reason. */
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

    /** Whether as much waits as may: a usual command would be refused. */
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
