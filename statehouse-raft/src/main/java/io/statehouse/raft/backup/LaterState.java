package io.statehouse.raft.backup;

import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the latest state that an archive holds after a restore point.
 *
 * <p>Damage after the point may be the reason for the restore, so it only limits how far this gets. The index that the first founder
 * reached is part of the point that it prints, and the other founders must reach exactly that one.
 */
final class LaterState {
    private final ClusterArchive archive;
    private final ArchiveListing listing;
    private final RestoreTarget target;
    private final RestoreProgress progress;

    LaterState(ClusterArchive archive, ArchiveListing listing, RestoreTarget target, RestoreProgress progress) {
        this.archive = archive;
        this.listing = listing;
        this.target = target;
        this.progress = progress;
    }

    /**
     * A later state in a staging directory.
     *
     * @param index its last log entry
     */
    record Staged(Path directory, long index) {}

    /**
     * Stages the later state, or returns null if nothing follows the point.
     *
     * @param restored holds the state {@code reached}
     * @param at the last commit of the point, which may share its log entry with later ones
     */
    @Nullable
    Staged stage(Path restored, Applied reached, CommitTs at, RestorePoint point) throws IOException {
        long from = reached.position().index();
        long to = point instanceof RestorePoint.Exact exact ? exact.laterIndex() : listing.lastIndex();
        if (to > from) {
            progress.report("Reading what happened after the point");
            Path later = start(restored, from, to);
            try {
                return new Staged(later, advance(later, to, point).position().index());
            } catch (LogReplay.DivergedException e) {
                if (point instanceof RestorePoint.Exact) {
                    throw e;
                }
                SnapshotDirectory.remove(later);
                progress.report("Warning: nothing after the point is carried forward, because " + e.getMessage());
            }
        }
        return reached.commitTs().isAfter(at) ? new Staged(target.copy(restored), from) : null;
    }

    private Applied advance(Path later, long to, RestorePoint point) throws IOException {
        try (StateMachine state = RestoreTarget.open(later)) {
            String obstacle = replay(state, to);
            if (state.applied().index() < to && point instanceof RestorePoint.Exact) {
                throw BackupDirectory.refused("the point needs the log up to entry " + to + ", but " + obstacle
                        + "; restore all founders with a new point");
            }
            if (state.applied().index() < to) {
                progress.report("Warning: nothing after " + RestoreProgress.describe(state.progress())
                        + " is carried forward, because " + obstacle);
            }
            return state.progress();
        }
    }

    /**
     * Returns the erasures for a later state. Those of a cluster that was restored from this archive share its history only up to the
     * point, so their later anchors are left out.
     */
    static List<ErasureReceipt> applicable(List<ErasureReceipt> erasures, StateMachine later, CommitTs at) {
        return erasures.stream()
                .map(receipt -> isOfHistory(receipt, later)
                        ? receipt
                        : new ErasureReceipt(
                                receipt.number(),
                                receipt.request(),
                                receipt.tally(),
                                receipt.anchors().stream()
                                        .filter(anchor -> !anchor.commitTs().isAfter(at))
                                        .toList(),
                                receipt.finished()))
                .toList();
    }

    private static boolean isOfHistory(ErasureReceipt receipt, StateMachine state) {
        return receipt.anchors().stream()
                .filter(anchor -> !anchor.commitTs().isAfter(state.progress().commitTs()))
                .allMatch(anchor -> HexFormat.of()
                        .formatHex(state.journal().chainHash(anchor.commitTs()))
                        .equals(anchor.chainHash()));
    }

    /** Stages the newest usable base between two indexes, or else a copy of the restored state. */
    private Path start(Path restored, long from, long to) throws IOException {
        for (BaseName base : listing.bases().reversed()) {
            if (base.index() > from && base.index() <= to) {
                try {
                    return BaseDownload.run(archive, base, target, progress);
                } catch (BadObjectException e) {
                    progress.report(
                            "Skipping the base at commit_ts " + base.mark().commit() + ": " + e.getMessage());
                }
            }
        }
        return target.copy(restored);
    }

    /** Applies the log as far as possible, and returns the reason that applies if it stopped early. */
    private String replay(StateMachine state, long to) throws IOException {
        try {
            boolean _ = new LogReplay(archive, state, progress)
                    .run(listing.logAfter(state.applied().index()), LogReplay.Limit.atIndex(to));
            return "log entry " + (state.applied().index() + 1) + " is missing";
        } catch (BadObjectException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
