package io.statehouse.raft.snapshot;

import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs a checkpoint from another member when the leader's log no longer has the entries that this member lacks.
 *
 * <p>The steps are: pull, verify, fsync, switch the pointer, and notify Ratis, which then reopens the state. The
 * pointer is switched first because Ratis drops its log immediately: a crash in between must find the new state, not
 * the old state without its log.
 *
 * <p>An interrupted copy stays on disk, and the next attempt fetches only what is missing. {@link CopySource} chooses the
 * member that it comes from.
 */
public final class SnapshotInstall implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstall.class);
    private static final long CLEANUP_SECONDS = 2;

    private final BiFunction<Member, byte[], FrameTimeout> source;
    private final Replica replica;
    private final SnapshotDirectory directory;
    private final DiskGuard guard;
    private final ScheduledExecutorService thread;

    /** Used by the thread only. */
    private final CopySource sender = new CopySource(System::nanoTime);

    /** Used by the thread only: the last index of the latest installed snapshot. */
    private long installedIndex = -1;

    /** Used by the thread only: the applied index when the last attempt ended, or when this member started. */
    private long appliedAtAttempt;

    /** Used by the thread only: whether the live database came from a leader, so that they may still share files. */
    private boolean isCopied;

    public SnapshotInstall(
            String memberId,
            BiFunction<Member, byte[], FrameTimeout> source,
            Replica replica,
            SnapshotDirectory directory,
            DiskGuard guard) {
        this.source = source;
        this.replica = replica;
        this.directory = directory;
        this.guard = guard;
        this.thread = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                .name(memberId + "-snapshot-install")
                .daemon()
                .factory());
        this.appliedAtAttempt = replica.entries().reached();
        var _ = thread.scheduleWithFixedDelay(
                this::removeIfObsolete, CLEANUP_SECONDS, CLEANUP_SECONDS, TimeUnit.SECONDS);
    }

    /** Starts an install without blocking. Ratis retries if the future fails, and uses the log if it yields null. */
    public CompletableFuture<TermIndex> start(Member leader, TermIndex firstInLog) {
        return CompletableFuture.supplyAsync(
                () -> canCatchUpFromLog(firstInLog) ? presentState(firstInLog) : install(leader, firstInLog), thread);
    }

    private boolean canCatchUpFromLog(TermIndex firstInLog) {
        return firstInLog.getIndex() <= replica.entries().reached() + 1;
    }

    /** Reports the current position to a leader that underestimates it, so that replication continues from there. */
    private @Nullable TermIndex presentState(TermIndex firstInLog) {
        if (firstInLog.getIndex() <= RaftLog.LEAST_VALID_LOG_INDEX) {
            // The leader has all entries and works out which to send. Ratis would close a replica that reports a state
            // position while its log extends further, as it can after an interrupted join.
            return null;
        }
        var position = replica.makeDurable().position();
        // Ratis treats this result as an install and drops its log up to the position.
        guard.recordInstall(position);
        LOG.info("no snapshot needed, the leader's log reaches back far enough index={}", position.index());
        return position.index() < 0 ? null : TermIndex.valueOf(position.term(), position.index());
    }

    private TermIndex install(Member leader, TermIndex firstInLog) {
        Member from = sender.choose(leader);
        try {
            LOG.info(
                    "installing a snapshot leader={} from={} first_index={}",
                    leader.id(),
                    from.id(),
                    firstInLog.getIndex());
            Path incoming = directory.incoming();
            fetch(from, incoming);
            LogPosition installed = verify(incoming);
            switchTo(incoming, installed, firstInLog);
            isCopied = true;
            installedIndex = installed.index();
            LOG.info("snapshot installed from={} term={} index={}", from.id(), installed.term(), installed.index());
            return TermIndex.valueOf(installed.term(), installed.index());
        } catch (IOException | StoreFailedException e) {
            throw new LogException.Unavailable("cannot install a snapshot from " + from.id(), e);
        } finally {
            appliedAtAttempt = replica.entries().reached();
        }
    }

    private void fetch(Member from, Path incoming) throws IOException {
        if (isCopied) {
            linkLiveFiles(incoming);
        }
        var fetch = new SnapshotFetch(incoming);
        try (FrameTimeout frames = source.apply(from, fetch.offer())) {
            fetch.receive(sender.track(frames));
        } catch (SnapshotFetch.NoRoomException e) {
            directory.removeIncoming();
            throw e;
        } catch (IOException | RuntimeException e) {
            sender.interrupted(bytesIn(incoming));
            throw e;
        }
    }

    private static long bytesIn(Path incoming) throws IOException {
        try (var files = Files.list(incoming)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /**
     * The leader's log may be purged past a copy before this member catches up. The next copy is then only the difference, so the
     * rounds get shorter. SST files are immutable and can be shared.
     */
    private void linkLiveFiles(Path incoming) throws IOException {
        try (var files = Files.newDirectoryStream(directory.requireCurrent(), "*.sst")) {
            for (Path file : files) {
                try {
                    Files.createLink(incoming.resolve(file.getFileName()), file);
                } catch (FileSystemException | UnsupportedOperationException e) {
                    LOG.debug("file is not reused: it exists, was compacted, or cannot be linked file={}", file, e);
                }
            }
        }
    }

    private LogPosition verify(Path incoming) throws IOException {
        try {
            return SnapshotFetch.verify(directory, incoming);
        } catch (StoreFailedException e) {
            sender.forget();
            directory.removeIncoming();
            throw e;
        }
    }

    /** A member that applies entries again is catching up from the log, and no longer needs an unfinished copy. */
    private void removeIfObsolete() {
        try {
            if (replica.entries().reached() > Math.max(appliedAtAttempt, installedIndex)) {
                sender.forget();
            }
            if (replica.entries().reached() > appliedAtAttempt) {
                directory.removeIncoming();
            }
        } catch (IOException e) {
            LOG.warn("cannot delete an unfinished snapshot", e);
        }
    }

    /** Switches to the new database. A crash then restarts from it, so the log after it must not be purged. */
    private void switchTo(Path staging, LogPosition installed, TermIndex firstInLog) throws IOException {
        replica.expectReload();
        boolean isSwitched = false;
        try {
            requireUseful(installed, firstInLog);
            guard.recordInstall(installed);
            directory.switchTo(staging);
            isSwitched = true;
        } finally {
            if (!isSwitched) {
                replica.expectNoReload();
            }
            sender.completed(!isSwitched);
        }
    }

    private void requireUseful(LogPosition installed, TermIndex firstInLog) throws IOException {
        if (installed.index() + 1 < firstInLog.getIndex()) {
            throw new IOException("the snapshot ends at " + installed.index() + ", before the leader's log begins");
        }
        if (installed.index() < replica.entries().reached()) {
            throw new IOException("the snapshot ends at " + installed.index() + ", before this member's state");
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
