package io.statehouse.raft.server;

import io.statehouse.raft.ClusterView;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.MembershipChange;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.Sender;
import io.statehouse.raft.Threads;
import io.statehouse.raft.apply.AppliedWaiters;
import io.statehouse.raft.apply.LiveState;
import io.statehouse.raft.apply.ScopeWaiters;
import io.statehouse.raft.apply.TimedCommands;
import io.statehouse.raft.cleanup.MemoryCleanup;
import io.statehouse.raft.clock.LogTime;
import io.statehouse.raft.propose.CommandQueue;
import io.statehouse.raft.propose.LeaderStamp;
import io.statehouse.raft.propose.PendingCommand;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.journal.JournalQuery;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A single-member, in-process log without Raft, for tests and the in-memory mode. It is not durable. */
public final class SoloLog implements ReplicatedLog, TimedCommands.Watched {
    private static final Logger LOG = LoggerFactory.getLogger(SoloLog.class);
    private static final int BATCH_COMMANDS_MAX = 1_024;
    private static final int BATCH_BYTES_MAX = 4 << 20;
    private static final long QUEUE_BYTES_MAX = 64L << 20;
    private static final long TERM = 1;

    private final Member self;
    private final LogTime logTime;
    private final LeaderStamp stamps;
    private final long proposerId;
    private final LiveState live = new LiveState();
    private final CommandQueue queue =
            new CommandQueue(QUEUE_BYTES_MAX, () -> new LogException.Unavailable("the log has not been started", null));
    private final ExecutorService repliesThread;
    private final AppliedWaiters waiters;
    private final ScopeWaiters scopes;
    private final Thread applyThread;
    private final TimedCommands upkeep;
    private final MemoryCleanup cleanup;

    private SoloLog(Member self, StateMachine state, Clock clock, RandomGenerator random) {
        this.self = self;
        this.logTime = new LogTime(clock, System::nanoTime, () -> live.query(StateMachine::logWallMillis));
        this.stamps = new LeaderStamp(logTime, random);
        this.proposerId = random.nextLong();
        live.replace(() -> state);
        repliesThread = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name(self.id() + "-replies").daemon().factory());
        waiters = new AppliedWaiters(state.view().at().value(), repliesThread);
        scopes = new ScopeWaiters(waiters, repliesThread);
        upkeep = new TimedCommands(self.id(), logTime, this, this::proposeInternal);
        cleanup = new MemoryCleanup(self.id(), this, this::proposeInternal);
        applyThread = Thread.ofPlatform().name(self.id() + "-apply").daemon().unstarted(this::applyUntilClosed);
    }

    /** Creates a log that takes ownership of the state machine and closes it when the log is closed. */
    public static ReplicatedLog open(Member self, StateMachine state, Clock clock, RandomGenerator random) {
        return new SoloLog(self, state, clock, random);
    }

    @Override
    public void start() {
        queue.open();
        applyThread.start();
        upkeep.start();
        cleanup.start();
        // There are no other members whose feature levels need checking.
        proposeInternal(new RaiseFeatureLevel(FeatureLevel.LATEST));
    }

    @Override
    public boolean isLeading() {
        return true;
    }

    @Override
    public CompletableFuture<Reply> propose(Command command) {
        return propose(Sender.INTERNAL, command);
    }

    @Override
    public CompletableFuture<Reply> propose(Sender sender, Command command) {
        var pending = PendingCommand.of(sender, command);
        queue.add(pending);
        return pending.reply();
    }

    @Override
    public Duration queueWait(String caller) {
        return queue.waitOf(caller, System.nanoTime());
    }

    private void proposeInternal(Command command) {
        var _ = propose(command);
    }

    private void applyUntilClosed() {
        List<PendingCommand> batch = List.of();
        try {
            for (long batchId = 1; ; batchId++) {
                batch = queue.take(BATCH_COMMANDS_MAX, BATCH_BYTES_MAX);
                queue.settled();
                apply(batchId, batch);
                batch = List.of();
            }
        } catch (InterruptedException e) {
            LOG.debug("apply thread stopped member={}", self.id());
        } catch (RuntimeException | Error e) {
            poison(batch, e);
        }
    }

    private void apply(long batchId, List<PendingCommand> batch) {
        var commands = batch.stream().map(PendingCommand::command).toList();
        var position = new LogPosition(TERM, live.query(StateMachine::applied).index() + 1);
        var applied = live.execute(position, new LoggedBatch(stamps.next(), proposerId, batchId, commands));
        if (applied == null) {
            throw new StoreFailedException("the state of a log without snapshots was paused");
        }
        scopes.advance(applied);
        repliesThread.execute(() -> PendingCommand.complete(batch, applied.replies()));
    }

    private void poison(List<PendingCommand> batch, Throwable cause) {
        LOG.error("apply failed; this log accepts no more commands member={}", self.id(), cause);
        var unknown = new LogException.OutcomeUnknown("apply failed", cause);
        batch.forEach(pending -> pending.reply().completeExceptionally(unknown));
        queue.close(() -> new LogException.Unavailable("apply failed earlier", cause));
    }

    @Override
    public CompletableFuture<Void> awaitReadable() {
        // A reply is sent only after its commit is applied, and no other member can acknowledge commits.
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> awaitApplied(CommitTs at) {
        return waiters.await(at.value());
    }

    @Override
    public CompletableFuture<Void> awaitCommit(JournalQuery.Scope scope, CommitTs from) {
        return scopes.await(scope, from);
    }

    @Override
    public <T> T query(Function<StateMachine, T> question) {
        return live.query(question);
    }

    @Override
    public InstantSource logTime() {
        return logTime;
    }

    @Override
    public Duration logTimeAhead() {
        return logTime.ahead();
    }

    @Override
    public CompletableFuture<Duration> resetLogTime() {
        return logTime.reset(logTime.ahead(), () -> live.query(StateMachine::hasDeadlinesToRenew), this::propose);
    }

    @Override
    public ClusterView cluster() {
        var applied = new CommitTs(waiters.reached());
        return new ClusterView(
                "solo",
                self,
                ClusterView.Role.LEADER,
                TERM,
                self,
                true,
                List.of(self),
                List.of(),
                List.of(),
                applied,
                applied,
                0,
                Map.of());
    }

    @Override
    public CompletableFuture<String> transferLeadership(@Nullable String memberId) {
        if (self.id().equals(memberId)) {
            return CompletableFuture.completedFuture(self.id());
        }
        return CompletableFuture.failedFuture(new LogException.Unavailable("this log has one member", null));
    }

    @Override
    public CompletableFuture<Void> change(MembershipChange change) {
        return CompletableFuture.failedFuture(new LogException.ChangeRefused(
                LogException.Reason.NOT_A_CLUSTER, "an in-memory log always has exactly one member"));
    }

    @Override
    public void requestScrub() {
        cleanup.closeReceipts();
    }

    @Override
    public void close() {
        var closed = new LogException.Unavailable("the log is closed", null);
        upkeep.close();
        cleanup.close();
        queue.close(() -> closed);
        applyThread.interrupt();
        Threads.join(applyThread);
        waiters.failAll(closed);
        repliesThread.shutdown();
        live.close();
    }
}
