package io.statehouse.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a removed member's data in a subdirectory until the node has rejoined as a new incarnation. */
final class RemovedData {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedData.class);
    private static final String NAME = "removed";

    private RemovedData() {}

    /**
     * Moves the votes, log and state away, and returns a new identity in the same cluster for the caller to persist.
     * Until then the directory stays REMOVED, so a crash repeats this step and the directory never looks empty. The
     * audit log is not replicated, and stays in place.
     */
    static NodeIdentity setAside(Path directory, NodeIdentity removed) throws IOException {
        Path aside = directory.resolve(NAME).resolve(removed.incarnation().toString());
        DurableFile.createDirectories(aside);
        new IdentityCheck(aside, removed.nodeId()).write(removed);
        for (Path old : List.of(
                DiskGuard.raftDirectory(directory),
                DiskGuard.stateDirectory(directory),
                directory.resolve(DiskGuard.MARKS),
                directory.resolve(DiskGuard.ADMITTED))) {
            if (Files.exists(old)) {
                DurableFile.rename(old, aside.resolve(directory.relativize(old)));
            }
        }
        DurableFile.fsyncDirectory(directory);
        LOG.info(
                "this member was removed; its data is kept until it has rejoined member={} path={}",
                removed.nodeId(),
                aside);
        return NodeIdentity.joining(removed.nodeId(), IdentityCheck.newIncarnation(), removed);
    }

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    static void delete(Path directory) throws IOException {
        Path aside = directory.resolve(NAME);
        if (Files.exists(aside)) {
            SnapshotDirectory.remove(aside);
            DurableFile.fsyncDirectory(directory);
            LOG.info("deleted the data from before this member's removal path={}", aside);
        }
    }
}
