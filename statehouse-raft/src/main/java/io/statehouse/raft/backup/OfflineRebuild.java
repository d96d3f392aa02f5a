package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.rebuild.Backfill;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the state of a stopped node from its events in a second directory, and compares the two row by row.
 *
 * <p>The original is left unchanged. The rebuilt state needs as much disk space as the original and is then deleted.
 */
public final class OfflineRebuild {
    private static final int ROWS_PER_STEP = 10_000;

    private OfflineRebuild() {}

    /**
     * The result of a rebuild.
     *
     * @param at the last verified commit
     * @param chainHash the chain hash of that commit, in hex
     * @param digest the state digest, in hex
     * @param difference a description of the mismatch, or null if there is none
     */
    public record Outcome(
            CommitTs at,
            String chainHash,
            String digest,
            @Nullable String difference) {}

    /**
     * Verifies the journal and the rows derived from it, then rebuilds the rows and compares them.
     *
     * @throws StartRefusedException if the path is not a data directory, is in use, or lacks space for a second copy
     */
    public static Outcome run(Path dataDirectory) {
        Path data = dataDirectory.toAbsolutePath().normalize();
        var state = new SnapshotDirectory(DiskGuard.stateDirectory(data), Limits.DEFAULT, Halt.ofProcess());
        if (!Files.isDirectory(DiskGuard.stateDirectory(data))) {
            throw new StartRefusedException(ExitCode.BAD_CONFIGURATION, data + " is not a node's data directory");
        }
        try {
            return runAlone(data, state);
        } catch (IOException | StoreFailedException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED, "cannot rebuild " + dataDirectory + ": " + FileProblem.of(e), e);
        }
    }

    private static Outcome runAlone(Path data, SnapshotDirectory state) throws IOException {
        Closeable lock = DiskGuard.lock(data);
        try {
            Path database = state.requireCurrent();
            requireRoom(database);
            try (RocksStore original = RocksStore.openReadOnly(database)) {
                return Backfill.isNeeded(original) ? compareCopy(original, state) : compare(original, state);
            }
        } finally {
            lock.close();
        }
    }

    /** Backfills the index rows missing from an earlier release's store into a checkpoint, and compares that. */
    private static Outcome compareCopy(RocksStore original, SnapshotDirectory state) throws IOException {
        Path copy = state.newCheckpoint();
        try {
            original.checkpoint(copy);
            try (RocksStore whole = RocksStore.open(copy)) {
                Backfill.run(whole);
                return compare(whole, state);
            }
        } finally {
            SnapshotDirectory.remove(copy);
        }
    }

    private static Outcome compare(RocksStore original, SnapshotDirectory state) throws IOException {
        Outcome verified = verify(original);
        if (verified.difference() != null) {
            return verified;
        }
        Path scratch = state.newStaging();
        try (RocksStore made = RocksStore.open(scratch)) {
            String difference = difference(Rebuild.run(original, made));
            return new Outcome(verified.at(), verified.chainHash(), verified.digest(), difference);
        } finally {
            SnapshotDirectory.remove(scratch);
        }
    }

    /** Verifies an idle store against its journal. */
    static Outcome verify(Store store) {
        try (Verification verification = Verification.begin(store.snapshot(), CommitTs.ZERO)) {
            while (true) {
                Verification.Progress progress = verification.next(ROWS_PER_STEP);
                Verification.Verdict verdict = progress.verdict();
                if (verdict != null) {
                    return new Outcome(
                            progress.verified(),
                            HexFormat.of().formatHex(verdict.chainHash()),
                            HexFormat.of().formatHex(verdict.digest()),
                            verdict.isIntact() ? null : "commit_ts " + verdict.firstBad() + ": " + verdict.reason());
                }
            }
        }
    }

    private static @Nullable String difference(Rebuild.Outcome outcome) {
        if (!outcome.isDigestSame()) {
            return "the rows rebuilt from the events have a different digest";
        }
        Table table = outcome.firstDiffering();
        return table == null ? null : "table " + table.diskName() + " differs from the one rebuilt from the events";
    }

    private static void requireRoom(Path database) throws IOException {
        long bytes = 0;
        try (var files = Files.list(database)) {
            for (Path file : files.toList()) {
                bytes += Files.size(file);
            }
        }
        long room = Files.getFileStore(database).getUsableSpace() - RaftOptions.FREE_BYTES_MIN;
        if (bytes > room) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "the state needs " + bytes + " bytes, but only " + Math.max(0, room)
                            + " are available for a second copy");
        }
    }
}
