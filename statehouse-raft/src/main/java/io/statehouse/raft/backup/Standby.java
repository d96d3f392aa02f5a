package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.Schedule;
import io.statehouse.raft.cleanup.OfflineCleanup;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.apply.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A warm standby: a data directory that keeps applying an archive, so that a restore has little left to do. It serves no requests.
 *
 * <p>Its state is an ordinary database with a {@link StandbyMark} and no identity, so no node starts on it. After a restart it resumes
 * from its last flush. If the log that it needs is missing or damaged, it continues from a newer base as soon as there is one.
 */
public final class Standby {
    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(30);
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
    private static final int POLLS_PER_BASE_CHECK = 30;

    private final ClusterArchive archive;
    private final RestoreTarget target;
    private final Duration interval;
    private final RestoreProgress progress;
    private final Schedule flushes = new Schedule(FLUSH_INTERVAL);
    private final Schedule reports = new Schedule(REPORT_INTERVAL);
    private final Schedule warnings = new Schedule(REPORT_INTERVAL);
    private final Schedule cleanups = new Schedule(CLEANUP_INTERVAL);
    private final Schedule baseChecks;

    /** Null while the database is closed. */
    private @Nullable StateMachine state;

    private @Nullable LogReplay replay;

    /** The newest base that turned out to be unusable, which is not downloaded again. */
    private @Nullable BaseName rejected;

    private Standby(ClusterArchive archive, RestoreTarget target, Duration interval, RestoreProgress progress) {
        this.archive = archive;
        this.target = target;
        this.interval = interval;
        this.progress = progress;
        this.baseChecks = new Schedule(interval.multipliedBy(POLLS_PER_BASE_CHECK));
    }

    /**
     * Follows an archive until the thread is interrupted. The directory must be empty or hold a standby of the same cluster. Once it
     * has a state, failures of the archive are reported and retried.
     *
     * @param lines receives progress and warnings
     * @throws StartRefusedException with the exit code and a message for the operator
     */
    public static void follow(ArchiveSource source, Path dataDirectory, Duration interval, Consumer<String> lines) {
        var target = new RestoreTarget(dataDirectory);
        var progress = new RestoreProgress(lines);
        boolean _ = RestoreTarget.refusing("follow the archive in " + dataDirectory, () -> {
            if (StandbyMark.read(target) == null) {
                target.requireUnused();
                ClusterArchive archive = source.open("");
                var unusedBase = target.fill(() -> begin(archive, target, progress));
            }
            return target.locked(() -> {
                var archive =
                        new ClusterArchive(source.store(), source.keys(), requireStandby(target, source.cluster()));
                return new Standby(archive, target, interval, progress).run();
            });
        });
    }

    /** The empty database is marked first, so that a kill during the download leaves a directory that can be resumed. */
    private static BaseName begin(ClusterArchive archive, RestoreTarget target, RestoreProgress progress)
            throws IOException {
        var listing = new ArchiveListing(archive);
        if (listing.bases().isEmpty()) {
            throw listing.refusal(new RestorePoint.End());
        }
        StandbyMark.write(target.state().requireCurrent(), archive.clusterId());
        BaseName base = listing.bases().getLast();
        switchTo(BaseDownload.run(archive, base, target, progress), archive, target);
        return base;
    }

    private static void switchTo(Path staging, ClusterArchive archive, RestoreTarget target) throws IOException {
        StandbyMark.write(staging, archive.clusterId());
        SnapshotDirectory.fsyncAll(staging);
        target.switchTo(staging);
    }

    /** Returns the id of the cluster that a locked directory follows, and removes what a crash has left in it. */
    static String requireStandby(RestoreTarget target, String idPrefix) throws IOException {
        String clusterId = StandbyMark.read(target);
        if (clusterId == null) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    target.data() + " is not a standby; create one with statehoused restore URL --follow");
        }
        if (!clusterId.startsWith(idPrefix)) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    target.data() + " is a standby of cluster " + clusterId + ", not of " + idPrefix);
        }
        target.state().prepare();
        return clusterId;
    }

    private boolean run() throws IOException {
        try {
            do {
                poll();
            } while (ConditionWait.isOver(interval));
            if (state != null) {
                progress.report("Stopping at " + RestoreProgress.describe(state.progress())
                        + "; continue with --follow, or fail over with --promote");
            }
            return true;
        } finally {
            closeState();
        }
    }

    private void poll() throws IOException {
        try {
            advance();
            flushes.runIfDue(() -> {
                var _ = state().makeDurable();
            });
            cleanIfNeeded();
        } catch (LogReplay.DivergedException e) {
            StandbyMark.delete(target.state().requireCurrent());
            throw new StartRefusedException(
                    ExitCode.STATE_UNTRUSTED,
                    e.getMessage() + "; this standby is unusable, delete " + target.data(),
                    e);
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                warnings.runIfDue(() -> progress.report("Warning: stuck at "
                        + RestoreProgress.describe(state().progress()) + ", retrying: " + FileProblem.of(e)));
            }
        }
    }

    private void advance() throws IOException {
        long before = state().applied().index();
        try {
            applyLog();
        } catch (BadObjectException e) {
            if (!loadNewerBase()) {
                throw e;
            }
            return;
        }
        if (state().applied().index() == before) {
            // Expiry may have deleted the whole log that follows this state.
            baseChecks.runIfDue(() -> {
                boolean _ = loadNewerBase();
            });
        }
        reports.runIfDue(() -> progress.report("Following at " + RestoreProgress.describe(state().progress())));
    }

    private void applyLog() throws IOException {
        long index = state().applied().index();
        List<ClusterArchive.ListedLog> listed = new ArrayList<>();
        archive.listLog(index, listed::add);
        // An empty database has no use for the log: a restored cluster's does not start at an empty state.
        List<ClusterArchive.ListedLog> next = index < 0 ? List.of() : ArchiveListing.connected(listed, index);
        boolean _ = Objects.requireNonNull(replay).run(next, LogReplay.Limit.NONE);
        if (next.size() < listed.size()) {
            throw new BadObjectException(
                    archive.fullName("log/"), "with entry " + (state().applied().index() + 1) + " is missing");
        }
    }

    /** Returns whether it replaced the state. */
    private boolean loadNewerBase() throws IOException {
        List<BaseName> bases = archive.bases();
        if (bases.isEmpty()) {
            throw new IOException("the archive has no base in " + archive.fullName("bases/") + "; check the URL");
        }
        BaseName newest = bases.getLast();
        if (newest.equals(rejected) || newest.index() <= state().applied().index() || reaches(newest)) {
            return false;
        }
        Path staging;
        try {
            staging = BaseDownload.run(archive, newest, target, progress);
        } catch (BadObjectException e) {
            rejected = newest;
            throw e;
        }
        closeState();
        switchTo(staging, archive, target);
        reports.expire();
        return true;
    }

    /** Tries the log once more, because its objects may have arrived between the two listings. */
    private boolean reaches(BaseName base) throws IOException {
        try {
            applyLog();
        } catch (BadObjectException e) {
            return false;
        }
        return state().applied().index() >= base.index();
    }

    private void cleanIfNeeded() throws IOException {
        if (state().erasures().lastFinished().isAfter(target.state().cleanMark().through())) {
            cleanups.runIfDue(() -> {
                closeState();
                progress.report(
                        OfflineCleanup.run(target.state())
                                ? "Removed erased data from the disk"
                                : "Warning: the disk is too full to remove erased data; retrying in an hour");
            });
        }
    }

    private StateMachine state() {
        if (state == null) {
            state = target.state().open(target.state().requireCurrent());
            replay = new LogReplay(archive, state, progress);
        }
        return state;
    }

    private void closeState() {
        if (state != null) {
            state.close();
            state = null;
            replay = null;
        }
    }
}
