package io.statehouse.raft.backup;

import io.statehouse.proto.file.BackupNames;
import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.DurableFile;
import io.statehouse.raft.disk.OfflineLog;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Creates a backup from a stopped, surviving node of a cluster that has lost its majority. The backup includes the
 * node's state and every entry of its log, even entries that may be uncommitted.
 *
 * <p>The backup seeds a new cluster with a new id; the old cluster must not be restarted. It contains an acknowledged
 * commit only if this node acknowledged it, so use the survivor with the most up-to-date log.
 */
public final class Salvage {
    private Salvage() {}

    /**
     * The result of a salvage.
     *
     * @param last the last log entry; the survivor with the highest term, then the highest index, has the most data
     */
    public record Saved(String nodeId, LogPosition last, CommitTs at) {}

    /**
     * Verifies the log as at startup and writes the backup. The data directory is otherwise unchanged.
     *
     * @param backup must not exist
     * @throws StartRefusedException with the exit code and a message for the operator
     */
    public static Saved run(Path dataDirectory, Path backup) {
        Path data = dataDirectory.toAbsolutePath().normalize();
        Path target = backup.toAbsolutePath().normalize();
        if (Files.exists(target)) {
            throw BackupDirectory.refused(target + " exists");
        }
        try {
            OfflineLog log = OfflineLog.of(data);
            Closeable lock = DiskGuard.lock(data);
            try {
                return save(data, log, target);
            } finally {
                lock.close();
            }
        } catch (IOException | StoreFailedException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "cannot save the contents of " + dataDirectory + ": " + FileProblem.of(e),
                    e);
        }
    }

    /** Truncates a torn record at the end of the log and returns the last entry; see {@link OfflineLog#verify}. */
    public static LogPosition repairLog(Path dataDirectory) {
        Path data = dataDirectory.toAbsolutePath().normalize();
        try {
            OfflineLog log = OfflineLog.of(data);
            Closeable lock = DiskGuard.lock(data);
            try {
                SnapshotDirectory state = stateIn(data);
                return log.verify(state.progressOf(state.requireCurrent()).position());
            } finally {
                lock.close();
            }
        } catch (IOException | StoreFailedException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "the log in " + dataDirectory + " cannot be read: " + FileProblem.of(e),
                    e);
        }
    }

    private static SnapshotDirectory stateIn(Path data) {
        return new SnapshotDirectory(DiskGuard.stateDirectory(data), Limits.DEFAULT, Halt.ofProcess());
    }

    private static Saved save(Path data, OfflineLog log, Path target) throws IOException {
        Path scratch = target.resolveSibling(target.getFileName() + ".scratch");
        Path partial = target.resolveSibling(target.getFileName() + BackupNames.PARTIAL);
        SnapshotDirectory.remove(scratch);
        SnapshotDirectory.remove(partial);
        Files.createDirectories(directoryOf(target));
        try {
            copy(stateIn(data).requireCurrent(), scratch);
            Saved saved = finish(log, scratch, partial);
            RocksStore.verify(partial);
            seal(partial, log.clusterId(), saved.at());
            // The backup must be durable: the survivor may hold the only copy, and its disk is wiped next.
            SnapshotDirectory.fsyncAll(partial);
            Files.move(partial, target);
            DurableFile.fsyncDirectory(directoryOf(target));
            return saved;
        } finally {
            // A partial copy that filled the disk would prevent the survivor from starting.
            SnapshotDirectory.remove(scratch);
            SnapshotDirectory.remove(partial);
        }
    }

    /** Applies the log to the copied state and writes a checkpoint of the result. */
    private static Saved finish(OfflineLog log, Path scratch, Path partial) throws IOException {
        try (StateMachine state = StateMachine.open(RocksStore.open(scratch), Limits.DEFAULT)) {
            LogPosition last = log.verify(state.applied());
            log.read(state.applied(), (position, entry) -> apply(state, position, entry));
            LogPosition _ = state.makeDurable();
            state.checkpoint(partial);
            restrictToOwner(partial);
            return new Saved(log.nodeId(), last, state.progress().commitTs());
        }
    }

    /** Restricts access on a best-effort basis: a network share may reject this and enforce its own permissions. */
    private static void restrictToOwner(Path directory) {
        try {
            OwnerOnly.close(directory);
        } catch (IOException ignored) {
            return;
        }
    }

    private static Path directoryOf(Path target) {
        return Objects.requireNonNull(target.getParent(), "a path below the root");
    }

    private static void apply(StateMachine state, LogPosition position, ByteBuffer entry) throws IOException {
        LogEntryProto proto = LogEntryProto.parseFrom(entry);
        if (proto.hasStateMachineLogEntry()) {
            ByteBuffer batch = proto.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
            var _ = state.execute(position, LogCodec.decode(batch));
        } else {
            state.skip(position);
        }
    }

    private static void copy(Path database, Path target) throws IOException {
        Files.createDirectories(target, OwnerOnly.directory(target));
        try (var files = Files.list(database)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        }
    }

    /** Writes the metadata file, and then the checksum list. */
    private static void seal(Path backup, String clusterId, CommitTs at) throws IOException {
        Files.writeString(
                backup.resolve(BackupNames.ABOUT),
                "format=" + BackupDirectory.FORMAT + "\ncluster=" + clusterId + "\ncommit_ts=" + at + "\n");
        var sums = new StringBuilder();
        try (var files = Files.list(backup)) {
            for (Path file : files.sorted().toList()) {
                sums.append(BackupDirectory.sha256Of(file))
                        .append("  ")
                        .append(file.getFileName())
                        .append('\n');
            }
        }
        Files.writeString(backup.resolve(BackupNames.SUMS), sums, StandardCharsets.UTF_8);
    }
}
