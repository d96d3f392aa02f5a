package io.statehouse.raft.apply;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogException;
import io.statehouse.raft.SnapshotTaken;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.LogSegments;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.apply.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the applied state at intervals and purges the Raft log up to it.
 *
 * <p>Apply never waits for it. Ratis's own snapshots are not used: they run in the apply thread, purge by entry count only, and do
 * nothing on an idle member.
 */
public final class StateFlusher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateFlusher.class);
    private static final long PURGE_WAIT_SECONDS = 30;

    private final RaftOptions options;
    private final Replica replica;
    private final DiskGuard guard;
    private final Halt halt;
    private final Raft raft;
    private final ScheduledExecutorService thread;
    private final PurgeRule purges;

    /**
     * The log and the entries that are still needed. The suppliers return {@link Long#MAX_VALUE} if none are.
     *
     * @param followerIndex the last entry of the slowest responsive follower
     * @param copyIndex the last entry of the oldest snapshot in flight
     * @param archiveIndex the first entry that is not archived
     */
    public record Raft(
            RaftServer.Division division,
            LongSupplier followerIndex,
            LongSupplier copyIndex,
            LongSupplier archiveIndex) {}

    /** The outcome of {@link #purgeThrough}. */
    public enum Purge {
        DONE,
        /** The entries are in the open segment, which only another entry can close. */
        NEEDS_ENTRY,
        /** A follower, a snapshot transfer or this member's own state still needs the entries. */
        HELD,
        /** The entries are not archived yet. */
        UNARCHIVED
    }

    public StateFlusher(RaftOptions options, Replica replica, DiskGuard guard, Halt halt, Raft raft) {
        this.options = options;
        this.replica = replica;
        this.guard = guard;
        this.halt = halt;
        this.raft = raft;
        this.purges = new PurgeRule(options.retention());
        this.thread = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                .name(options.self().id() + "-flusher")
                .daemon()
                .factory());
    }

    public void start() {
        long millis = options.flushInterval().toMillis();
        var _ = thread.scheduleWithFixedDelay(() -> flushOrHalt(false), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Flushes now, and purges the log even if it is below the purge threshold. */
    public CompletableFuture<SnapshotTaken> flushNow() {
        return CompletableFuture.supplyAsync(
                () -> {
                    long first = log().getStartIndex();
                    flushOrHalt(true);
                    RaftLog now = log();
                    return new SnapshotTaken(
                            replica.durable().commitTs(),
                            Math.max(0, now.getStartIndex() - first),
                            now.getNextIndex() - now.getStartIndex());
                },
                thread);
    }

    /** Makes the next entry start a new segment, unless the entry with this index is in a closed one already. */
    public void rollSegmentAt(long index) {
        ((SegmentedRaftLog) log()).rollSegmentAt(index);
    }

    /**
     * Tries to delete every segment with an entry up to the index, ignoring the retained minimum. Blocks briefly.
     *
     * @param waitsForArchive whether entries that are not archived prevent it
     */
    public Purge purgeThrough(long index, boolean waitsForArchive) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return tryPurgeThrough(index, waitsForArchive);
                            } catch (IOException | InterruptedException | ExecutionException | TimeoutException e) {
                                throw new CompletionException(e);
                            }
                        },
                        thread)
                .join();
    }

    private Purge tryPurgeThrough(long index, boolean waitsForArchive)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        LogSegments segments = segmentsOnDisk();
        long end = PurgeRule.endOfSegmentsThrough(segments, index);
        if (end != PurgeRule.NOTHING) {
            if (end >= segments.lastIndex()) {
                return Purge.NEEDS_ENTRY;
            }
            if (waitsForArchive && raft.archiveIndex.getAsLong() <= end) {
                return Purge.UNARCHIVED;
            }
            if (!mayPurge(end)) {
                return Purge.HELD;
            }
            log().purge(end).get(PURGE_WAIT_SECONDS, TimeUnit.SECONDS);
            if (PurgeRule.endOfSegmentsThrough(segmentsOnDisk(), index) != PurgeRule.NOTHING) {
                return Purge.HELD;
            }
        }
        LogSegments.fsyncDirectory(options.dataDirectory(), guard.identity());
        return Purge.DONE;
    }

    /**
     * The entry after the purged ones must be committed and on this disk. If it could be truncated or lost in a power cut, the log
     * would be left empty, and the next start could not tell that from a lost log.
     */
    private boolean mayPurge(long end) {
        long held = Math.min(raft.copyIndex.getAsLong(), raft.followerIndex.getAsLong());
        if (held <= end || log().getFlushIndex() <= end || replica.entries().reached() <= end) {
            return false;
        }
        if (replica.durable().position().index() <= end) {
            flushOrHalt(false);
        }
        return replica.durable().position().index() > end && !replica.isReloadExpected();
    }

    private LogSegments segmentsOnDisk() throws IOException {
        return LogSegments.read(options.dataDirectory(), guard.identity(), 0, log().getNextIndex() - 1);
    }

    private void flushOrHalt(boolean isPurgeWanted) {
        try {
            flush(isPurgeWanted);
        } catch (LogException.Unavailable e) {
            LOG.debug(
                    "nothing to flush, the state is closed member={}",
                    options.self().id());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            if (e instanceof IllegalStateException && !raft.division.getInfo().isAlive()) {
                // Ratis closes the log of a removed member. RemovalDetector then ends the process with the right code.
                LOG.debug(
                        "nothing to purge, the log is closed member={}",
                        options.self().id());
                return;
            }
            halt.now(ExitCode.STORAGE_FAILED, "cannot flush the state to disk", e);
            throw e;
        }
    }

    private void flush(boolean isPurgeWanted) throws InterruptedException {
        if (replica.entries().reached() > replica.durable().position().index() || isPurgeWanted) {
            var flushed = replica.makeDurable();
            // A follower can apply committed entries before its own log is flushed. Do not record those as on disk.
            if (log().getFlushIndex() >= flushed.position().index()) {
                guard.recordCommitted(flushed.position());
            }
            replica.publish();
        }
        try {
            purge(isPurgeWanted);
        } catch (IOException | UncheckedIOException | ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the Raft log was not purged, retrying later member={}",
                    options.self().id(),
                    e);
        }
    }

    private void purge(boolean isWanted)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        // Read first: a snapshot that is installed after the next check is at or beyond this index.
        long durable = replica.durable().position().index();
        if (replica.isReloadExpected()) {
            // A crash now would start from the snapshot and need the log from there on.
            return;
        }
        var segments = LogSegments.read(
                options.dataDirectory(), guard.identity(), log().getStartIndex(), log().getNextIndex() - 1);
        long freeBytes = options.dataDirectory().toFile().getUsableSpace();
        if (!isWanted && !purges.isDue(segments, freeBytes)) {
            return;
        }
        // An operator's request ignores slow followers, but still retains the log for snapshots and the archive.
        long held = Math.min(raft.copyIndex.getAsLong(), isWanted ? Long.MAX_VALUE : raft.followerIndex.getAsLong());
        long stateBytes = replica.query(StateMachine::storeStatistics).fileBytes();
        var room = new PurgeRule.Room(freeBytes, Runtime.getRuntime().maxMemory(), stateBytes);
        long index = purges.purgeIndex(segments, durable, held, raft.archiveIndex.getAsLong(), room);
        if (index != PurgeRule.NOTHING) {
            log().purge(index).get(PURGE_WAIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private RaftLog log() {
        return raft.division.getRaftLog();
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
