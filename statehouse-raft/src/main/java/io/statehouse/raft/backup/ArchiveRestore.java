package io.statehouse.raft.backup;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.ErasureObjects;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.OfflineErasure;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores an archive into a data directory, which becomes a founding member of a new cluster: downloads a base, applies the log up
 * to the point, and applies the erasures that came later.
 *
 * <p>The result does not depend on the base that was used. Founders that reach different states refuse to form a cluster.
 */
public final class ArchiveRestore {
    private final RestoreTarget target;
    private final Request request;
    private final RestoreProgress progress;

    /**
     * The parameters of a restore.
     *
     * @param erasures further erasures to apply, such as those of a cluster that was restored from this archive
     */
    public record Request(
            Path dataDirectory, String nodeId, RestorePoint point, List<ErasureReceipt> erasures, RestoreHooks hooks) {
        public Request(Path dataDirectory, String nodeId, RestorePoint point) {
            this(dataDirectory, nodeId, point, List.of(), RestoreHooks.NONE);
        }
    }

    /**
     * The result of a restore.
     *
     * @param holds the restored state; erasures and carried facts add commits after the point
     * @param point makes the other founders reach the same state
     * @param erasures how many later erasures found data
     */
    public record Restored(Applied holds, RestorePoint.Exact point, int erasures) {}

    ArchiveRestore(RestoreTarget target, Request request, RestoreProgress progress) {
        this.target = target;
        this.request = request;
        this.progress = progress;
    }

    /**
     * Restores into an empty directory. A refused restore leaves nothing behind.
     *
     * @param lines receives progress and warnings
     * @throws StartRefusedException with the exit code and a message for the operator
     */
    public static Restored run(ArchiveSource source, Request request, Consumer<String> lines) {
        var target = new RestoreTarget(request.dataDirectory());
        return RestoreTarget.refusing("restore into " + request.dataDirectory(), () -> {
            DiskGuard.requireNodeId(request.nodeId());
            target.requireUnused();
            ClusterArchive archive =
                    source.open(request.point() instanceof RestorePoint.Exact exact ? exact.cluster() : "");
            var listing = new ArchiveListing(archive);
            var restore = new ArchiveRestore(target, request, new RestoreProgress(lines));
            return target.fill(() -> restore.fromBase(archive, listing));
        });
    }

    /** Restores from the newest usable base. If no base is usable, it reports the problem of the first one that it tried. */
    Restored fromBase(ClusterArchive archive, ArchiveListing listing) throws IOException {
        BadObjectException first = null;
        List<String> skipped = new ArrayList<>();
        for (BaseName base : listing.candidates(request.point())) {
            ArchiveListing.Route route = listing.route(base.mark(), request.point());
            if (route == null) {
                continue;
            }
            Path staging;
            try {
                staging = BaseDownload.run(archive, base, target, progress);
            } catch (BadObjectException e) {
                skipped.add("Skipping the base at commit_ts " + base.mark().commit() + ": " + e.getMessage());
                first = first == null ? e : first;
                continue;
            }
            // Reported only now, because a wrong key would otherwise repeat the refusal once for each base.
            skipped.forEach(progress::report);
            return from(staging, archive, listing, route);
        }
        if (first != null) {
            throw first;
        }
        throw listing.refusal(request.point());
    }

    /** Restores from a staged state at the start of a route. */
    Restored from(Path staging, ClusterArchive archive, ArchiveListing listing, ArchiveListing.Route route)
            throws IOException {
        long known;
        Applied reached;
        progress.report("Applying the log");
        try (StateMachine state = RestoreTarget.open(staging)) {
            if (!new LogReplay(archive, state, progress).run(route.objects(), route.limit()) && !route.isCertain()) {
                throw listing.refusal(request.point());
            }
            known = finishedErasures(state);
            reached = state.progress();
        }
        requireLastIfComplete(lastCommit(reached), listing.lastCommit());
        long recorded = listing.erasures();
        long count = request.point() instanceof RestorePoint.Exact exact ? exact.erasures() : Math.max(known, recorded);
        if (count < recorded) {
            progress.report("Warning: " + (recorded - count) + " erasures finished after this point was printed and"
                    + " are not applied; repeat them in the new cluster, or restore all founders with a new point");
        }
        LaterState.Staged laterState = request.hooks().needsLaterState()
                ? new LaterState(archive, listing, target, progress)
                        .stage(staging, reached, lastCommit(reached), request.point())
                : null;
        return finish(staging, laterState, archive.clusterId(), new ErasureObjects(archive).read(known, count), count);
    }

    static long finishedErasures(StateMachine state) {
        return state.erasures().lastNumber() - state.erasures().running().size();
    }

    /**
     * Applies erasures to a staged state that has reached the point, installs it, and gives the directory its identity.
     *
     * @param laterState a staged state after the point, or null if there is none
     */
    Restored finish(
            Path staging,
            LaterState.@Nullable Staged laterState,
            String clusterId,
            List<ErasureReceipt> later,
            long erasureCount)
            throws IOException {
        List<ErasureReceipt> erasures = Stream.concat(
                        later.stream().sorted(Comparator.comparingLong(ErasureReceipt::number)),
                        request.erasures().stream())
                .toList();
        Applied reached;
        int applied;
        if (!erasures.isEmpty()) {
            progress.report("Applying " + erasures.size() + " later erasures");
        }
        try (StateMachine state = RestoreTarget.open(staging)) {
            reached = state.progress();
            request.hooks().noteIncomplete(OfflineErasure.incomplete(state, erasures));
            applied = RestoreTarget.erase(state, erasures, request.hooks());
        }
        CommitTs at = lastCommit(reached);
        progress.report("Verifying the state");
        if (reached.commitTs().isAfter(at)) {
            // The commit shares its log entry with later ones.
            RestoreTarget.rollBack(staging, at);
        }
        var point = RestorePoint.Exact.of(clusterId, reached.position().index(), at, erasureCount);
        if (laterState != null) {
            try (StateMachine state = RestoreTarget.open(laterState.directory())) {
                requireLastIfComplete(at, state.progress().commitTs());
                // Otherwise erased data would be carried.
                int _ = RestoreTarget.erase(state, LaterState.applicable(erasures, state, at), request.hooks());
            }
            RestoreTarget.carry(laterState.directory(), staging, request.hooks());
            point = point.withLaterState(laterState.index());
        }
        Applied holds = target.install(staging, request.hooks());
        DiskGuard.seed(
                target.data(),
                request.nodeId(),
                RestoreTarget.seedOf(clusterId + "@" + holds.position().index(), holds, request.hooks()),
                holds.position());
        return new Restored(holds, point, applied);
    }

    /** An archive that has grown since the first founder's restore shows that the old cluster was still in use. */
    private void requireLastIfComplete(CommitTs at, CommitTs last) {
        if (request.hooks().isSourceComplete() && last.isAfter(at)) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "--complete needs the last commit, but the point is commit_ts " + at
                            + " and the archive goes on to " + last
                            + "; stop the old cluster, and restore all founders again; nothing was written");
        }
    }

    private CommitTs lastCommit(Applied reached) {
        CommitTs at = switch (request.point()) {
            case RestorePoint.AtCommit commit -> commit.at();
            case RestorePoint.Exact exact -> exact.at();
            case RestorePoint.AtTime time -> reached.commitTs();
            case RestorePoint.End end -> reached.commitTs();
        };
        if (at.isAfter(reached.commitTs())) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "the point names commit_ts " + at + ", but its log entry ends at " + reached.commitTs()
                            + "; copy it as the first restore printed it; nothing was written");
        }
        return at;
    }
}
