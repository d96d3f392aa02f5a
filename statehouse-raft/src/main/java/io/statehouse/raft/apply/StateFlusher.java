package io.statehouse.raft.apply;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogException;
import io.statehouse.raft.SnapshotTaken;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.settings.RaftOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forces applied state to the disk at intervals, and has the Raft log purged behind it when enough has gathered.
 *
 * <p>Apply never waits for it: Ratis's own snapshot would run in the apply thread and only reports what is forced here.
 */
public final class StateFlusher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateFlusher.class);
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(20);
    private static final long PURGE_WAIT_SECONDS = 30;

    private final RaftOptions options;
    private final Replica replica;
    private final DiskGuard guard;
    private final Halt halt;
    private final RaftServer.Division division;
    private final ScheduledExecutorService thread;
    private final PurgeRule purges;

    /**
     * What the flusher needs of Ratis.
     *
     * @param isLacked whether a follower that answers lacks entries up to a log index
     */
    public record Raft(RaftServer.Division division, LongPredicate isLacked) {}

    public StateFlusher(RaftOptions options, Replica replica, DiskGuard guard, Halt halt, Raft raft) {
        this.options = options;
        this.replica = replica;
        this.guard = guard;
        this.halt = halt;
        this.division = raft.division;
        this.purges = new PurgeRule(options.retention(), needed -> hasRoom() && raft.isLacked.test(needed));
        this.thread = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                .name(options.self().id() + "-flusher")
                .daemon()
                .factory());
    }

    public void start() {
        purges.purged(replica.durable().position().index(), replica.bytesApplied());
        long millis = options.flushInterval().toMillis();
        var unused = thread.scheduleWithFixedDelay(() -> flushOrHalt(false), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Does now what it else does at intervals, and purges whatever it may. */
    public CompletableFuture<SnapshotTaken> flushNow() {
        return CompletableFuture.supplyAsync(
                () -> {
                    long first = division.getRaftLog().getStartIndex();
                    flushOrHalt(true);
                    RaftLog now = division.getRaftLog();
                    return new SnapshotTaken(
                            replica.durable().commitTs(),
                            Math.max(0, now.getStartIndex() - first),
                            now.getNextIndex() - now.getStartIndex());
                },
                thread);
    }

    private void flushOrHalt(boolean isPurgeWanted) {
        try {
            flush(isPurgeWanted);
        } catch (LogException.Unavailable e) {
            LOG.debug(
                    "nothing to force, the state is closed member={}",
                    options.self().id());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            halt.now(ExitCode.STORAGE_FAILED, "cannot force the state to the disk", e);
            throw e;
        }
    }

    private void flush(boolean isPurgeWanted) throws InterruptedException {
        if (replica.entries().reached() <= replica.durable().position().index() && !isPurgeWanted) {
            return;
        }
        var forced = replica.makeDurable();
        // A follower may have applied what is committed by others and not yet in its own log; that proves nothing.
        if (division.getRaftLog().getFlushIndex() >= forced.position().index()) {
            guard.recordCommitted(forced.position());
        }
        if (isPurgeDue(forced.position().index(), isPurgeWanted)) {
            purge(forced.position().index());
        }
        replica.publish();
    }

    private boolean isPurgeDue(long index, boolean isPurgeWanted) {
        if (replica.isReloadExpected()) {
            return false;
        }
        return (isPurgeWanted && purges.isPossible(index)) || purges.isDue(index, replica.bytesApplied());
    }

    /** Whether the disk and the heap bear more of the log than usual. */
    private boolean hasRoom() {
        long entries = replica.entries().reached() - division.getRaftLog().getStartIndex();
        long bytesHeld = PurgeRule.TIMES_HELD * options.retention().purgeBytes();
        return PurgeRule.isBorne(entries, Runtime.getRuntime().maxMemory())
                && options.dataDirectory().toFile().getUsableSpace() > 2 * bytesHeld;
    }

    /** Before the new position is published: Ratis refuses a snapshot at a position it knows already. */
    private void purge(long index) throws InterruptedException {
        long bytes = replica.bytesApplied();
        try {
            division.getRaftServer().snapshotManagementAsync(purgeRequest()).get(PURGE_WAIT_SECONDS, TimeUnit.SECONDS);
            purges.purged(index, bytes);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the Raft log was not purged, trying again later member={} index={}",
                    options.self().id(),
                    index,
                    e);
        }
    }

    private SnapshotManagementRequest purgeRequest() {
        var member = division.getMemberId();
        return SnapshotManagementRequest.newCreate(
                ClientId.randomId(), member.getPeerId(), member.getGroupId(), 1, PURGE_TIMEOUT.toMillis(), 1);
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(PURGE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("flusher did not end member={}", options.self().id());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
