package io.statehouse.raft.propose;

import io.statehouse.raft.LogException;
import io.statehouse.raft.LogObserver;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.Threads;
import io.statehouse.raft.settings.RaftEnvironment;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.settings.RaftSettings;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the pending commands of many callers into Raft entries, on one thread and without linger time.
 *
 * <p>Commands that arrive while entries are in flight form the next entry, so batches grow with the load and a single
 * command is sent immediately. Ratis serializes appends anyway, so more threads would only queue. Replies bypass Ratis,
 * which would keep each one in its retry cache; the apply thread delivers them here.
 */
public final class GroupCommit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    /** Submits an entry to Ratis. */
    @FunctionalInterface
    public interface Submission {
        CompletableFuture<RaftClientReply> submit(long batchId, byte[] entry) throws IOException;
    }

    /** Explains why this member rejects commands. */
    public interface Leadership {
        /** Returns why this member currently accepts no commands. */
        LogException refusal();

        /** Returns why an entry was not appended to the log. */
        LogException refusal(@Nullable Throwable cause);
    }

    private final RaftOptions options;
    private final LeaderStamp stamps;
    private final long proposerId;
    private final Leadership leadership;
    private final Submission submission;
    private final Executor repliesThread;
    private final LogObserver observer;
    private final CommandQueue queue;
    private final Semaphore slots;
    private final ConcurrentHashMap<Long, BatchInFlight> inFlight = new ConcurrentHashMap<>();
    private final Thread thread;

    public GroupCommit(Wiring wiring, Submission submission, Leadership leadership) {
        this.options = wiring.options();
        this.stamps = wiring.stamps();
        this.proposerId = wiring.environment().random().nextLong();
        this.observer = wiring.environment().observer();
        this.repliesThread = wiring.repliesThread();
        this.submission = submission;
        this.leadership = leadership;
        this.queue = new CommandQueue(options.queueBytesMax(), leadership::refusal);
        this.slots = new Semaphore(options.entriesInFlightMax());
        this.thread = Thread.ofPlatform()
                .name(options.self().id() + "-proposer")
                .daemon()
                .unstarted(this::proposeUntilClosed);
    }

    /** The proposer's dependencies. */
    public record Wiring(
            RaftOptions options, LeaderStamp stamps, RaftEnvironment environment, Executor repliesThread) {}

    public void start() {
        thread.start();
    }

    /** Starts accepting commands, once this member is the leader. */
    public void open() {
        queue.open();
    }

    /** Stops accepting commands; the reason is evaluated for each rejection. Batches in flight continue. */
    public void stop(Supplier<LogException> reason) {
        queue.close(reason);
    }

    /** Stops accepting commands and fails the queued ones, because this member is not the leader. */
    public void stop() {
        stop(leadership::refusal);
    }

    public CompletableFuture<Reply> propose(PendingCommand command) {
        if (command.bytes() > RaftSettings.ENTRY_BYTES_MAX) {
            return CompletableFuture.completedFuture(new Reply.LimitExceeded(
                    "transactionBytesMax", options.limits().transactionBytesMax(), command.bytes()));
        }
        queue.add(command);
        return command.reply();
    }

    /** Runs an action that proposes several commands, and wakes the proposer only after the last. */
    public void proposeTogether(Runnable proposals) {
        queue.addTogether(proposals);
    }

    /** See {@link CommandQueue#waitOf}. */
    public Duration queueWait(String caller) {
        return queue.waitOf(caller, System.nanoTime());
    }

    private void proposeUntilClosed() {
        try {
            for (long batchId = 1; ; batchId++) {
                slots.acquire();
                propose(batchId, queue.take(options.batchCommandsMax(), options.batchBytesMax()));
            }
        } catch (InterruptedException e) {
            LOG.debug("proposer stopped member={}", options.self().id());
        }
    }

    private void propose(long batchId, List<PendingCommand> commands) {
        var times = new CommitTimes(observer, batchId, commands);
        var batch = new BatchInFlight(commands, times, () -> {
            inFlight.remove(batchId);
            queue.countInFlight(-commands.size());
            slots.release();
        });
        queue.countInFlight(commands.size());
        inFlight.put(batchId, batch);
        queue.settled();
        try {
            byte[] entry = encode(batchId, commands);
            times.submitted(entry.length);
            var _ = submission
                    .submit(batchId, entry)
                    .whenComplete((reply, failure) -> onRatisReply(batch, reply, failure));
        } catch (IOException | RuntimeException e) {
            failLater(batch, e);
        }
    }

    private byte[] encode(long batchId, List<PendingCommand> commands) {
        var entry = LogCodec.encode(new LoggedBatch(
                stamps.next(),
                proposerId,
                batchId,
                commands.stream().map(PendingCommand::command).toList()));
        if (entry.length > RaftSettings.ENTRY_BYTES_MAX) {
            throw new IllegalStateException("an entry of " + commands.size() + " commands has " + entry.length
                    + " bytes; the limit is " + RaftSettings.ENTRY_BYTES_MAX);
        }
        return entry;
    }

    /** Fails the batch unless apply has already completed it, which on success happens before Ratis replies. */
    private void onRatisReply(BatchInFlight batch, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        failLater(batch, failure != null || reply == null ? failure : reply.getException());
    }

    private void failLater(BatchInFlight batch, @Nullable Throwable cause) {
        repliesThread.execute(
                () -> batch.fail(() -> batch.mayBeInLog() ? RatisFailures.lost(cause) : leadership.refusal(cause)));
    }

    /** Returns the batch that is about to be appended, or null if another member proposed it. */
    @Nullable
    public BatchInFlight find(long batchId) {
        return inFlight.get(batchId);
    }

    /** Completes the replies of an applied batch, if this member proposed it. */
    public void applied(LoggedBatch logged, List<Reply> replies) {
        if (logged.proposerId() != proposerId) {
            return;
        }
        var batch = inFlight.get(logged.batchId());
        if (batch != null) {
            batch.times().applied();
            if (batch.isCompletedInline(replies)) {
                batch.respond(replies);
            } else {
                repliesThread.execute(() -> batch.respond(replies));
            }
        }
    }

    /** Returns why a command would be rejected now, or null if it would be accepted. */
    @Nullable
    public NotReady whyNotReady() {
        if (!queue.isOpen()) {
            return new NotReady(NotReady.Reason.HANDING_OVER, "a leadership change is in progress");
        }
        return queue.isFull()
                ? new NotReady(
                        NotReady.Reason.QUEUE_FULL,
                        "the leader's queue is full: " + options.queueBytesMax() + " bytes are queued")
                : null;
    }

    /** Returns whether no batch is in flight or about to be. Meaningful only after {@link #stop}. */
    public boolean isIdle() {
        return !queue.isBetween() && inFlight.isEmpty();
    }

    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public void close() {
        queue.close(() -> new LogException.Unavailable("this member is closing", null));
        thread.interrupt();
        Threads.join(thread);
        inFlight.values().forEach(batch -> batch.fail(() -> RatisFailures.lost(null)));
    }
}
