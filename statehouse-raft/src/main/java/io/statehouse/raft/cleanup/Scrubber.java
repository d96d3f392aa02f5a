package io.statehouse.raft.cleanup;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.LogException;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.apply.StateFlusher;
import io.statehouse.raft.archive.Archiver;
import io.statehouse.raft.cleanup.CleanupStatus.Phase;
import io.statehouse.raft.disk.CleanMark;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.Scrub;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the data of finished erasures from this member's disk when the leader asks for it: from the tables, RocksDB's MANIFEST and
 * info logs, the Raft log, and copies of the state.
 *
 * <p>Only the last step is recorded, as a {@link CleanMark}. After a crash, a failure or an installed snapshot the member reports
 * that it is not clean, and the leader asks again.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(10);

    private final String memberId;
    private final Replica replica;
    private final SnapshotDirectory directory;
    private final DiskGuard guard;
    private final StateFlusher flusher;
    private final InstantSource clock;
    private final @Nullable Archiver archiver;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.IDLE);
    private volatile boolean isClosed;

    /** One cleanup, of the erasures that finished up to a commit. Their data is in the log up to the index. */
    private record Job(Path database, CommitTs through, long logIndex, Scrub scrub) {}

    public Scrubber(
            String memberId,
            Replica replica,
            SnapshotDirectory directory,
            DiskGuard guard,
            StateFlusher flusher,
            InstantSource clock,
            @Nullable Archiver archiver) {
        this.memberId = memberId;
        this.replica = replica;
        this.directory = directory;
        this.guard = guard;
        this.flusher = flusher;
        this.clock = clock;
        this.archiver = archiver;
    }

    static byte[] request(CommitTs target) {
        return ByteBuffer.allocate(Long.BYTES).putLong(target.value()).array();
    }

    /**
     * Returns this member's encoded status immediately, and starts a cleanup if the disk is not clean through the
     * requested commit. Commit 0 requests only the status.
     */
    public byte[] respond(byte[] request) {
        if (guard.hasRemovedData()) {
            return new CleanupStatus(CleanMark.NONE, Phase.REMOVED_DATA).encode();
        }
        CommitTs target = new CommitTs(ByteBuffer.wrap(request).getLong());
        CleanMark mark = directory.cleanMark();
        if (target.isAfter(mark.through()) && !isClosed && phase.compareAndSet(Phase.IDLE, Phase.COMPACTION)) {
            Thread.ofPlatform().name(memberId + "-scrubber").daemon().start(() -> run(target));
        }
        return new CleanupStatus(mark, phase.get()).encode();
    }

    private void run(CommitTs target) {
        try {
            Job job = plan(target);
            if (job != null) {
                clean(job);
            }
        } catch (CancellationException | LogException e) {
            LOG.debug("disk cleanup abandoned: the state was replaced or closed member={}", memberId, e);
        } catch (IOException | RuntimeException e) {
            if (!isClosed) {
                LOG.warn("disk cleanup failed and will be retried member={}", memberId, e);
                boolean _ = ConditionWait.isOver(FAILURE_BACKOFF);
            }
        } finally {
            phase.set(Phase.IDLE);
        }
    }

    /** Returns null if there is nothing to do yet: this member is behind, or is switching to a snapshot. */
    private @Nullable Job plan(CommitTs target) {
        Path database = directory.requireCurrent();
        CleanMark mark = directory.cleanMark();
        if (replica.isReloadExpected() || directory.isReceiving() || !target.isAfter(mark.through())) {
            return null;
        }
        Optional<Job> job = replica.query(state -> Optional.ofNullable(plan(state, database, mark, target)));
        return database.equals(directory.requireCurrent()) ? job.orElse(null) : null;
    }

    private static @Nullable Job plan(StateMachine state, Path database, CleanMark mark, CommitTs target) {
        CommitTs through = state.erasures().lastFinished();
        // The rows of an entry are visible before its position is, so the position is read second and must cover them.
        var applied = state.progress();
        CommitTs closed = state.cleanups().latest().closedThrough();
        CommitTs clean = closed.isAfter(mark.through()) ? closed : mark.through();
        if (target.isAfter(through) || through.isAfter(applied.commitTs()) || !through.isAfter(clean)) {
            return null;
        }
        Scrub scrub = state.scrub(CleanupScope.after(clean, mark, state.erasures()));
        return new Job(database, through, applied.position().index(), scrub);
    }

    private void clean(Job job) throws IOException {
        long began = System.nanoTime();
        LOG.info("disk cleanup begins member={} commit_ts={}", memberId, job.through());
        flusher.rollSegmentAt(job.logIndex());
        cleanTables(job);
        reopen(job);
        awaitCopies(job);
        purgeLog(job);
        directory.recordClean(job.database(), new CleanMark(job.through(), clock.millis()));
        LOG.info(
                "disk cleanup done member={} commit_ts={} took_ms={}",
                memberId,
                job.through(),
                Duration.ofNanos(System.nanoTime() - began).toMillis());
    }

    private void cleanTables(Job job) {
        Scrub scrub = job.scrub();
        await(job, Phase.READERS, () -> scrub.isAbandoned() || !scrub.hasEarlierReaders());
        var _ = replica.makeDurable();
        while (true) {
            await(job, Phase.DISK_SPACE, () -> scrub.isAbandoned() || scrub.hasRoom());
            requireOpen(scrub);
            phase.set(Phase.COMPACTION);
            if (scrub.compact()) {
                break;
            }
            pause(job);
        }
        await(job, Phase.READERS, () -> scrub.isAbandoned() || !scrub.hasObsoleteFiles());
    }

    private void reopen(Job job) {
        // Closing flushes while commits are blocked, so flush most of the data beforehand.
        var _ = replica.makeDurable();
        await(job, Phase.READERS, () -> {
            requireOpen(job.scrub());
            return replica.reopen(directory, job.database(), job.scrub());
        });
    }

    private static void requireOpen(Scrub scrub) {
        if (scrub.isAbandoned()) {
            throw new CancellationException();
        }
    }

    /**
     * Checkpoints link the old SST files and copy the old MANIFEST. Later ones are clean. A base is never canceled, or a large one might
     * never finish; one that stalls fails on the timeout of its call.
     */
    private void awaitCopies(Job job) throws IOException {
        long lastCopy = directory.lastCopyNumber();
        await(job, Phase.COPIES, () -> !directory.hasCopiesUpTo(lastCopy));
    }

    /** Erasure takes precedence over a stalled archive, which then reports a gap and takes a new base. */
    private boolean waitsForArchive(long sinceNanos) {
        return archiver != null
                && System.nanoTime() - sinceNanos < archiver.cleanupWait().toNanos();
    }

    private void purgeLog(Job job) {
        long began = System.nanoTime();
        while (true) {
            switch (flusher.purgeThrough(job.logIndex(), waitsForArchive(began))) {
                case DONE -> {
                    return;
                }
                case NEEDS_ENTRY -> phase.set(Phase.NEXT_ENTRY);
                case UNARCHIVED -> phase.set(Phase.ARCHIVE);
                case HELD -> phase.set(Phase.FOLLOWERS);
            }
            pause(job);
        }
    }

    private void await(Job job, Phase waiting, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            phase.set(waiting);
            pause(job);
        }
    }

    /** Sleeps between two polls. Throws if the cleanup has become pointless. */
    private void pause(Job job) {
        if (!ConditionWait.isOver(POLL) || isClosed || !job.database().equals(directory.requireCurrent())) {
            throw new CancellationException();
        }
    }

    /** Stops a running cleanup at its next poll. Closing the state cancels its compaction. */
    @Override
    public void close() {
        isClosed = true;
    }
}
