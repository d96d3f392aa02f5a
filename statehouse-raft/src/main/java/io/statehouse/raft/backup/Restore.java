package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.snapshot.SnapshotFetch;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.OfflineErasure;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.erasure.Cleanups;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * Restores a backup offline into an empty data directory, which becomes a founding member of a new cluster.
 *
 * <p>The new cluster always has a new id, so its members can never mix with those of the old one. All members must be
 * restored from the same backup to the same point; otherwise cluster formation fails.
 */
public final class Restore {
    private final Path data;
    private final SnapshotDirectory state;
    private final RestorePoint point;
    private final List<ErasureReceipt> erasures;
    private int appliedErasures;

    private Restore(Path data, RestorePoint point, List<ErasureReceipt> erasures) {
        this.erasures = erasures;
        this.data = data;
        this.state = new SnapshotDirectory(DiskGuard.stateDirectory(data), Limits.DEFAULT, Halt.ofProcess());
        this.point = point;
    }

    /**
     * The result of a restore.
     *
     * @param holds the applied position of the restored state
     * @param clusterId the cluster that the backup was taken from
     * @param erasures how many of the listed erasures found data in the backup
     */
    public record Restored(Applied holds, String clusterId, int files, int erasures) {
        /** Returns the last restored commit. */
        public CommitTs at() {
            return holds.commitTs();
        }
    }

    /** Restores a whole backup; see {@link #run(Path, Path, String, RestorePoint)}. */
    public static Restored run(Path backup, Path dataDirectory, String nodeId) {
        return run(backup, dataDirectory, nodeId, new RestorePoint.End());
    }

    /**
     * Verifies the backup and then restores it. A rejected restore leaves nothing behind.
     *
     * @throws StartRefusedException with the exit code and a message for the operator
     */
    public static Restored run(Path backup, Path dataDirectory, String nodeId, RestorePoint point) {
        return run(backup, dataDirectory, nodeId, point, List.of());
    }

    /**
     * Restores like {@link #run(Path, Path, String, RestorePoint)}, and applies the listed erasures that the backup
     * lacks.
     */
    public static Restored run(
            Path backup, Path dataDirectory, String nodeId, RestorePoint point, List<ErasureReceipt> erasures) {
        Path data = dataDirectory.toAbsolutePath().normalize();
        try {
            DiskGuard.requireNodeId(nodeId);
            requireUnused(data);
            BackupDirectory proven = BackupDirectory.verify(backup, room(data));
            return new Restore(data, point, erasures).run(proven, nodeId);
        } catch (AccessDeniedException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "the user " + FileProblem.user() + " has no permission for " + e.getFile()
                            + "; only their owner can access a backup or a data directory: give both to this user with"
                            + " chown -R",
                    e);
        } catch (IOException | StoreFailedException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED, "cannot restore into " + dataDirectory + ": " + FileProblem.of(e), e);
        }
    }

    private Restored run(BackupDirectory backup, String nodeId) throws IOException {
        boolean isMadeHere = !Files.exists(data);
        Files.createDirectories(data, OwnerOnly.directory(data));
        Closeable lock = DiskGuard.lock(data);
        try {
            // Check again: a node may have been started here while the backup was being verified.
            requireUnused(data);
            return runAlone(backup, nodeId, isMadeHere);
        } finally {
            lock.close();
        }
    }

    private Restored runAlone(BackupDirectory backup, String nodeId, boolean isMadeHere) throws IOException {
        boolean isDone = false;
        try {
            Applied holds = fill(backup);
            DiskGuard.seed(data, nodeId, seedOf(backup, holds), holds.position());
            isDone = true;
            return new Restored(holds, backup.clusterId(), backup.sums().size(), appliedErasures);
        } finally {
            if (!isDone) {
                SnapshotDirectory.remove(isMadeHere ? data : DiskGuard.stateDirectory(data));
            }
        }
    }

    private static void requireUnused(Path data) throws IOException {
        List<String> found = DiskGuard.namesInUse(data);
        if (!found.isEmpty()) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    data + " is not empty, it contains " + found + "; restore into an empty directory");
        }
    }

    /** Returns the maximum backup size: the free space at the target, minus the space that a node needs to run. */
    private static long room(Path data) throws IOException {
        Path existing = data;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Math.max(0, Files.getFileStore(existing).getUsableSpace() - RaftOptions.FREE_BYTES_MIN);
    }

    /** Installs the backup like a received snapshot: stages it, verifies it, and switches the pointer file. */
    private Applied fill(BackupDirectory backup) throws IOException {
        state.prepare();
        Path staging = state.newStaging();
        backup.copyDatabase(staging);
        CommitTs at = findPoint(backup, staging);
        erase(staging);
        if (!(point instanceof RestorePoint.End)) {
            rollBack(staging, at);
        }
        try (RocksStore store = RocksStore.open(staging)) {
            Cleanups.reopenAll(store);
        }
        LogPosition unused = SnapshotFetch.verify(state, staging);
        Applied holds = state.progressOf(staging);
        state.switchTo(staging);
        state.retireAllBut(state.requireCurrent());
        return holds;
    }

    private CommitTs findPoint(BackupDirectory backup, Path staging) {
        try (var whole = StateMachine.open(RocksStore.open(staging), Limits.DEFAULT)) {
            CommitTs last = whole.progress().commitTs();
            if (!last.equals(backup.at())) {
                throw BackupDirectory.refused("the backup claims to end at commit_ts " + backup.at()
                        + ", but its state ends at commit_ts " + last);
            }
            CommitTs at = switch (point) {
                case RestorePoint.End end -> last;
                case RestorePoint.AtCommit commit -> commit.at();
                case RestorePoint.AtTime time -> whole.journal().latestAt(time.wallMillis());
            };
            boolean isWithin = !at.equals(CommitTs.ZERO) && !at.isAfter(last);
            if (!isWithin && !(point instanceof RestorePoint.End)) {
                throw noSuchPoint(whole.journal(), last);
            }
            return at;
        }
    }

    private static StartRefusedException noSuchPoint(Journal journal, CommitTs last) {
        String held = last.equals(CommitTs.ZERO)
                ? "no commits"
                : "commits 1 to " + last + ", starting at "
                        + Instant.ofEpochMilli(journal.wallMillis(CommitTs.ZERO.next()));
        return new StartRefusedException(
                ExitCode.BAD_CONFIGURATION,
                "there is no such point in the backup; it contains " + held + "; nothing was written");
    }

    /** Runs before the rewind, because the list finds names through commits that the rewind may remove. */
    private void erase(Path staging) {
        try (var whole = StateMachine.open(RocksStore.open(staging), Limits.DEFAULT)) {
            appliedErasures = OfflineErasure.apply(whole, erasures);
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(ExitCode.BAD_CONFIGURATION, e.getMessage() + "; nothing was written", e);
        }
    }

    private static void rollBack(Path staging, CommitTs at) {
        try (RocksStore store = RocksStore.open(staging)) {
            rewind(store, at);
            String wrong = OfflineRebuild.verify(store).difference();
            if (wrong != null) {
                throw BackupDirectory.refused("the state at commit_ts " + at + " cannot be restored: " + wrong);
            }
        }
    }

    private static void rewind(RocksStore store, CommitTs at) {
        try {
            Applied unused = Rewind.run(store, at);
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(ExitCode.BAD_CONFIGURATION, e.getMessage() + "; nothing was written", e);
        }
    }

    /** Returns the seed id, which differs by restore point and erasures so that mismatched founders are rejected. */
    private String seedOf(BackupDirectory backup, Applied holds) {
        if (point instanceof RestorePoint.End && appliedErasures == 0) {
            return backup.id();
        }
        String erased = appliedErasures == 0 ? "" : "/" + HexFormat.of().formatHex(holds.chainHash());
        byte[] text = (backup.id() + "@" + holds.commitTs() + erased).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Sha256.of(text));
    }
}
