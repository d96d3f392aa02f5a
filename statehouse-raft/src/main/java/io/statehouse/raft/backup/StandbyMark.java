package io.statehouse.raft.backup;

import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The file that marks a database as a standby, and names the cluster that it follows. It is inside the database's directory and not in
 * its checkpoints, so a promoted copy does not have it.
 */
final class StandbyMark {
    private static final String NAME = "STANDBY";

    private StandbyMark() {}

    /** Returns the cluster id, or null if the directory is not a standby. */
    static @Nullable String read(RestoreTarget target) throws IOException {
        if (DiskGuard.hasIdentity(target.data()) || !Files.isDirectory(DiskGuard.stateDirectory(target.data()))) {
            return null;
        }
        try {
            Path file = target.state().requireCurrent().resolve(NAME);
            String id = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            return ClusterArchive.isClusterId(id) ? id : null;
        } catch (NoSuchFileException | StartRefusedException e) {
            return null;
        }
    }

    static void write(Path database, String clusterId) throws IOException {
        Files.writeString(
                database.resolve(NAME),
                clusterId + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.SYNC);
        DurableFile.fsyncDirectory(database);
    }

    static void delete(Path database) throws IOException {
        Files.deleteIfExists(database.resolve(NAME));
        DurableFile.fsyncDirectory(database);
    }
}
