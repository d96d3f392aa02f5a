package io.statehouse.raft.backup;

import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.Manifest;
import io.statehouse.raft.archive.StateHashes;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Downloads a base into a staging directory. */
final class BaseDownload {
    private BaseDownload() {}

    /** Returns the new staging directory, after checking its state against the manifest. A failure leaves no directory. */
    static Path run(ClusterArchive archive, BaseName base, RestoreTarget target, RestoreProgress progress)
            throws IOException {
        Manifest manifest = archive.manifest(base);
        long room = target.room();
        if (manifest.bytes() > room) {
            throw new IOException("the base needs " + manifest.bytes() + " bytes, but only " + room + " are available");
        }
        progress.report("Downloading the base at commit_ts " + base.mark().commit() + " of "
                + Instant.ofEpochMilli(base.mark().wallMillis()) + ", " + RestoreProgress.mebibytes(manifest.bytes()));
        Path staging = target.state().newStaging();
        boolean isComplete = false;
        try {
            download(archive, manifest, staging, progress);
            requireState(archive, base, manifest, target.state().progressOf(staging));
            isComplete = true;
            return staging;
        } catch (StoreFailedException e) {
            throw new BadObjectException(
                    archive.fullName(base), "does not describe a usable database: " + e.getMessage());
        } finally {
            if (!isComplete) {
                SnapshotDirectory.remove(staging);
            }
        }
    }

    private static void download(ClusterArchive archive, Manifest manifest, Path staging, RestoreProgress progress)
            throws IOException {
        long total = manifest.bytes();
        long bytes = 0;
        try (var pieces = new Prefetch<>(manifest.pieces(), Manifest.Piece::bytes, archive::piece)) {
            for (Manifest.File file : manifest.files()) {
                try (OutputStream out = Files.newOutputStream(staging.resolve(file.name()))) {
                    for (Manifest.Piece piece : file.pieces()) {
                        out.write(pieces.next());
                        bytes += piece.bytes();
                        long done = bytes;
                        progress.update(() ->
                                "Downloaded " + RestoreProgress.mebibytes(done) + " (" + 100 * done / total + "%)");
                    }
                }
            }
        }
    }

    /** Throws unless a state is the one that a base describes. */
    static void requireState(ClusterArchive archive, BaseName base, Manifest manifest, Applied state)
            throws BadObjectException {
        if (state.position().index() != base.index() || !StateHashes.of(state).equals(manifest.hashes())) {
            throw new BadObjectException(
                    archive.fullName(base),
                    "describes log index " + base.index() + " with " + manifest.hashes()
                            + ", but the restored state is at "
                            + state.position().index() + " with "
                            + StateHashes.of(state));
        }
    }
}
