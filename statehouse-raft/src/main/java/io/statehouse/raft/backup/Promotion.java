package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.Mark;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.statemachine.apply.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Turns a stopped {@link Standby} into a founding member of a new cluster. It works on a checkpoint, so a refusal keeps the standby. */
public final class Promotion {
    private final RestoreTarget target;
    private final RestorePoint point;
    private final ArchiveRestore restore;

    private Promotion(RestoreTarget target, ArchiveRestore.Request request, Consumer<String> lines) {
        this.target = target;
        this.point = request.point();
        this.restore = new ArchiveRestore(target, request, new RestoreProgress(lines));
    }

    /**
     * Gives the same result as {@link ArchiveRestore#run}. It downloads a base only if the standby is past the point or cannot reach it,
     * and it needs no archive if the point is exactly the standby's position.
     *
     * @throws StartRefusedException with the exit code and a message for the operator
     */
    public static ArchiveRestore.Restored run(
            ArchiveSource source, ArchiveRestore.Request request, Consumer<String> lines) {
        var target = new RestoreTarget(request.dataDirectory());
        return RestoreTarget.refusing("promote " + request.dataDirectory(), () -> {
            DiskGuard.requireNodeId(request.nodeId());
            if (StandbyMark.read(target) == null) {
                // Refuses before the lock creates the directory.
                String _ = Standby.requireStandby(target, "");
            }
            return target.locked(() -> new Promotion(target, request, lines).promote(source));
        });
    }

    private ArchiveRestore.Restored promote(ArchiveSource source) throws IOException {
        String clusterId = Standby.requireStandby(target, source.cluster());
        if (point instanceof RestorePoint.Exact exact) {
            clusterId = Standby.requireStandby(target, exact.cluster());
        }
        Mark position;
        try (StateMachine state = RestoreTarget.open(target.state().requireCurrent())) {
            position = Mark.of(state.progress(), ArchiveRestore.finishedErasures(state));
        }
        var own = RestorePoint.Exact.of(clusterId, position.index(), position.commit(), position.erasures());
        try {
            return own.equals(point)
                    ? restore.finish(copy(), null, clusterId, List.of(), position.erasures())
                    : fromArchive(source, clusterId, position, own);
        } finally {
            // Removes the staging directory of a refused promotion.
            target.state().prepare();
        }
    }

    private ArchiveRestore.Restored fromArchive(
            ArchiveSource source, String clusterId, Mark position, RestorePoint.Exact own) throws IOException {
        try {
            ClusterArchive archive = source.open(clusterId);
            var listing = new ArchiveListing(archive);
            ArchiveListing.Route route = position.index() < 0 || ArchiveListing.isAtCommit(position, point)
                    ? null
                    : listing.route(position, point);
            return route == null ? restore.fromBase(archive, listing) : restore.from(copy(), archive, listing, route);
        } catch (IOException | StartRefusedException e) {
            if (position.index() < 0) {
                throw e;
            }
            ExitCode code = e instanceof StartRefusedException refused
                    ? refused.exitCode()
                    : e instanceof BadObjectException ? ExitCode.BACKUP_REFUSED : ExitCode.STORAGE_FAILED;
            throw new StartRefusedException(
                    code,
                    FileProblem.of(e) + "; to promote the standby as it is, at commit_ts " + position.commit()
                            + " and without later erasures, use --point " + own,
                    e);
        }
    }

    private Path copy() throws IOException {
        return target.copy(target.state().requireCurrent());
    }
}
