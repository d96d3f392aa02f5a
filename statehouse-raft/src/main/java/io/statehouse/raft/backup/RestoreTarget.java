package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.BadObjectException;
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
import io.statehouse.statemachine.apply.OfflineRestore;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.erasure.Cleanups;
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
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** A data directory that is being restored, with the steps that backups and archives share. */
final class RestoreTarget {
    private static final int NAMES_SHOWN = 5;

    private final Path data;
    private final SnapshotDirectory state;

    interface Work<T> {
        T run() throws IOException;
    }

    RestoreTarget(Path dataDirectory) {
        this.data = dataDirectory.toAbsolutePath().normalize();
        this.state = new SnapshotDirectory(DiskGuard.stateDirectory(data), Limits.DEFAULT, Halt.ofProcess());
    }

    Path data() {
        return data;
    }

    SnapshotDirectory state() {
        return state;
    }

    /**
     * Runs work and translates its failures to refusals.
     *
     * @param action completes "cannot ...", such as "restore into data"
     */
    static <T> T refusing(String action, Work<T> work) {
        try {
            return work.run();
        } catch (BadObjectException | LogReplay.DivergedException e) {
            throw BackupDirectory.refused(String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "the user " + FileProblem.user() + " has no permission for " + e.getFile()
                            + "; only their owner can access a backup or a data directory: give both to this user with"
                            + " chown -R",
                    e);
        } catch (IOException | StoreFailedException e) {
            throw new StartRefusedException(ExitCode.STORAGE_FAILED, "cannot " + action + ": " + FileProblem.of(e), e);
        }
    }

    void requireUnused() throws IOException {
        List<String> found = DiskGuard.namesInUse(data);
        if (found.isEmpty()) {
            return;
        }
        if (StandbyMark.read(this) != null) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    data + " is a standby; finish its restore with --promote, or continue it with --follow");
        }
        String names = found.size() > NAMES_SHOWN
                ? found.subList(0, NAMES_SHOWN) + " and " + (found.size() - NAMES_SHOWN) + " more"
                : found.toString();
        throw new StartRefusedException(
                ExitCode.IDENTITY_REFUSED,
                data + " is not empty, it contains " + names + "; restore into an empty directory");
    }

    /** Returns the free space, minus the space that a node needs to run. */
    long room() throws IOException {
        Path existing = data;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Math.max(0, Files.getFileStore(existing).getUsableSpace() - RaftOptions.FREE_BYTES_MIN);
    }

    /** Runs work while the directory is locked, and creates the directory if needed. */
    <T> T locked(Work<T> work) throws IOException {
        Files.createDirectories(data, OwnerOnly.directory(data));
        Closeable lock = DiskGuard.lock(data);
        try {
            return work.run();
        } finally {
            lock.close();
        }
    }

    /** Runs work that fills an unused directory. If it fails, nothing is left behind. */
    <T> T fill(Work<T> work) throws IOException {
        boolean isCreated = !Files.exists(data);
        return locked(() -> {
            // A node may have been started here since the caller checked.
            requireUnused();
            boolean isDone = false;
            try {
                state.prepare();
                T result = work.run();
                isDone = true;
                return result;
            } finally {
                if (!isDone) {
                    SnapshotDirectory.remove(isCreated ? data : DiskGuard.stateDirectory(data));
                }
            }
        });
    }

    static StateMachine open(Path staging) {
        return StateMachine.open(RocksStore.open(staging), Limits.DEFAULT);
    }

    /**
     * Applies the erasures that a state lacks, and returns how many found data. It must run before {@link #rollBack}, because erasures
     * find names through commits that a rollback may remove.
     */
    static int erase(StateMachine state, List<ErasureReceipt> erasures, RestoreHooks hooks) {
        if (!hooks.isSourceComplete()) {
            OfflineRestore.suspendDeletion(state);
        }
        List<KeyOperation> replacements = new ArrayList<>();
        try {
            int applied = OfflineErasure.apply(
                    state, erasures, scopes -> replacements.addAll(hooks.replacements(state, scopes)));
            replacements.forEach(write -> OfflineRestore.commit(state, List.of(write)));
            return applied;
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(ExitCode.BAD_CONFIGURATION, e.getMessage() + "; nothing was written", e);
        }
    }

    /** Returns a new staging directory with a checkpoint of a database. */
    Path copy(Path database) throws IOException {
        Path staging = state.newStaging();
        // RocksDB creates the directory of a checkpoint itself.
        Files.delete(staging);
        try (StateMachine original = open(database)) {
            original.checkpoint(staging);
        }
        OwnerOnly.close(staging);
        return staging;
    }

    /** Carries what the hooks need from a later state, which is then deleted. */
    static void carry(Path later, Path staging, RestoreHooks hooks) throws IOException {
        try (StateMachine from = open(later);
                StateMachine to = open(staging)) {
            hooks.carry(from, to);
        }
        SnapshotDirectory.remove(later);
    }

    /** Removes the commits after one, and verifies the result. */
    static void rollBack(Path staging, CommitTs at) {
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
            Applied _ = Rewind.run(store, at);
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(ExitCode.BAD_CONFIGURATION, e.getMessage() + "; nothing was written", e);
        }
    }

    /** Marks a staged state as restored and makes it that of a new cluster, whose members must clean their disks of all earlier erasures. */
    Applied install(Path staging, RestoreHooks hooks) throws IOException {
        try (StateMachine restored = open(staging)) {
            if (!hooks.isSourceComplete()) {
                OfflineRestore.mark(restored);
            }
            hooks.inspect(restored);
        }
        try (RocksStore store = RocksStore.open(staging)) {
            Cleanups.reopenAll(store);
        }
        LogPosition _ = SnapshotFetch.verify(state, staging);
        Applied holds = state.progressOf(staging);
        switchTo(staging);
        return holds;
    }

    /** Returns the seed id of a restored state. Founders with different sources, commits, feature levels or marks get different ones. */
    static String seedOf(String source, Applied holds, RestoreHooks hooks) {
        String text = source + "/" + holds.commitTs() + "/" + HexFormat.of().formatHex(holds.chainHash()) + "/"
                + holds.featureLevel() + (hooks.isSourceComplete() ? "/complete" : "");
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Makes a verified, fsynced directory the current database, and deletes the previous one. */
    void switchTo(Path staging) throws IOException {
        state.switchTo(staging);
        state.retireAllBut(state.requireCurrent());
    }
}
