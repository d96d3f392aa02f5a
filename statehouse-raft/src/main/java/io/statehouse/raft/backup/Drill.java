package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.ErasureObjects;
import io.statehouse.raft.archive.Notices;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proves that an archive can be restored, in a scratch directory that needs room for one copy of the state.
 *
 * <p>It applies the log to the base before the newest and compares the result with the newest one. It then applies the rest of the log
 * and the erasures to the newest base, and verifies the state against its journal. Unlike a restore, it never falls back
 * to an older base.
 */
public final class Drill {
    private static final String DIRECTORY = "statehouse-drill";

    private final ClusterArchive archive;
    private final ArchiveListing listing;
    private final RestoreTarget target;
    private final RestoreProgress progress;

    /**
     * The result of a drill.
     *
     * @param holds the state at the end of the archived log
     * @param newestBase when the newest base was taken
     * @param unrecorded why the result could not be written to the archive, or null
     */
    public record Passed(
            Applied holds, Instant newestBase, @Nullable String unrecorded) {}

    private Drill(ClusterArchive archive, RestoreTarget target, RestoreProgress progress) throws IOException {
        this.archive = archive;
        this.listing = new ArchiveListing(archive);
        this.target = target;
        this.progress = progress;
    }

    /**
     * Runs a drill, and records the outcome in the archive. It uses one subdirectory of {@code scratch}, and deletes the state in it
     * afterward, or at the next drill if this one is killed.
     *
     * @param lines receives progress
     * @throws StartRefusedException if the drill fails
     */
    public static Passed run(ArchiveSource source, Path scratch, InstantSource clock, Consumer<String> lines) {
        var target = new RestoreTarget(scratch.resolve(DIRECTORY));
        return RestoreTarget.refusing("run the drill in " + scratch, () -> {
            var drill = new Drill(source.open(""), target, new RestoreProgress(lines));
            Applied holds = target.locked(() -> drill.runRecordingFailure(clock));
            var newestBase =
                    Instant.ofEpochMilli(drill.listing.bases().getLast().mark().wallMillis());
            try {
                drill.archive.recordDrill(clock.millis());
                return new Passed(holds, newestBase, null);
            } catch (IOException e) {
                return new Passed(holds, newestBase, FileProblem.of(e));
            }
        });
    }

    private Applied runRecordingFailure(InstantSource clock) throws IOException {
        try {
            return runInScratch();
        } catch (IOException | StartRefusedException | StoreFailedException e) {
            try {
                Notices.recordFailedDrill(archive, clock.millis(), isDamage(e));
            } catch (IOException unrecorded) {
                progress.report("Warning: the cluster will not report this failure, because it could not be recorded"
                        + " in the archive: " + FileProblem.of(unrecorded));
            }
            throw e;
        }
    }

    /** Returns whether the archive is at fault, and not this machine's keys, disk or connection. */
    private static boolean isDamage(Exception failure) {
        return switch (failure) {
            case BadObjectException bad -> bad.kind() != BadObjectException.Kind.UNREADABLE;
            case StartRefusedException refused -> refused.exitCode() == ExitCode.BACKUP_REFUSED;
            default -> failure instanceof LogReplay.DivergedException;
        };
    }

    private Applied runInScratch() throws IOException {
        List<BaseName> bases = listing.bases();
        var end = new RestorePoint.End();
        ArchiveListing.Route rest =
                bases.isEmpty() ? null : listing.route(bases.getLast().mark(), end);
        if (rest == null) {
            throw listing.refusal(end);
        }
        Path state = DiskGuard.stateDirectory(target.data());
        SnapshotDirectory.remove(state);
        try {
            if (bases.size() > 1) {
                compare(bases.get(bases.size() - 2), bases.getLast());
            }
            return restoreAndVerify(bases.getLast(), rest);
        } finally {
            SnapshotDirectory.remove(state);
        }
    }

    private void compare(BaseName earlier, BaseName newest) throws IOException {
        var point = RestorePoint.Exact.of(
                archive.clusterId(), newest.index(), newest.mark().commit(), 0);
        ArchiveListing.Route route = listing.route(earlier.mark(), point);
        if (route == null) {
            progress.report("Warning: the log between the last two bases has a gap, so only the newest is tested");
            return;
        }
        if (Notices.read(archive).incomplete().contains(earlier)) {
            progress.report("Warning: the base before the newest has lost objects, so only the newest is tested");
            return;
        }
        Path staging = BaseDownload.run(archive, earlier, target, progress);
        try (StateMachine state = RestoreTarget.open(staging)) {
            boolean _ = new LogReplay(archive, state, progress).run(route.objects(), route.limit());
            BaseDownload.requireState(archive, newest, archive.manifest(newest), state.progress());
        }
        SnapshotDirectory.remove(staging);
        progress.report("The earlier base and the log give the state of the newest base");
    }

    private Applied restoreAndVerify(BaseName base, ArchiveListing.Route route) throws IOException {
        Path staging = BaseDownload.run(archive, base, target, progress);
        Applied holds;
        try (StateMachine state = RestoreTarget.open(staging)) {
            boolean _ = new LogReplay(archive, state, progress).run(route.objects(), route.limit());
            holds = state.progress();
            // All of them are read, because a restore to an earlier point needs those that this state has.
            int applied = RestoreTarget.erase(
                    state, new ErasureObjects(archive).read(0, listing.erasures()), RestoreHooks.NONE);
            progress.report(
                    "Verifying " + RestoreProgress.describe(holds) + (applied > 0 ? " and later erasures" : ""));
        }
        try (RocksStore store = RocksStore.open(staging)) {
            String wrong = OfflineRebuild.verify(store).difference();
            if (wrong != null) {
                throw BackupDirectory.refused("the restored state does not match its journal: " + wrong);
            }
        }
        return holds;
    }
}
