package io.statehouse.raft.disk;

import io.statehouse.proto.file.StrayFiles;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a data directory's identity, and rejects a directory that belongs to another node or cluster. */
final class IdentityCheck {
    static final String FILE = "identity";

    /** The remedy for a disk that must not vote. */
    static final String REPAIR =
            "Nothing was changed. Keep this directory, start the node with an empty one and --join,"
                    + " and admit it: statehousectl cluster replace NODE. Restore a single-node cluster from a"
                    + " backup.";

    /** Names that do not make a directory count as used. Neither do {@link StrayFiles}. */
    private static final Set<String> IGNORED_NAMES = Set.of(
            DirectoryLock.NAME,
            FILE + DurableFile.TEMPORARY_SUFFIX,
            Ballast.NAME,
            DiskGuard.LOCAL,
            DiskGuard.STORE_SIZES);

    private final Path directory;
    private final String nodeId;

    IdentityCheck(Path directory, String nodeId) {
        this.directory = directory;
        this.nodeId = nodeId;
    }

    /**
     * Returns the directory's identity, or null if it is unused.
     *
     * @param raft the directory in which Ratis keeps one subdirectory per cluster
     */
    @Nullable
    NodeIdentity read(Path raft) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            requireUnused();
            return null;
        }
        NodeIdentity identity = parse(file);
        if (!identity.nodeId().equals(nodeId)) {
            throw refused("the data directory " + directory + " belongs to node " + identity.nodeId() + ", not to "
                    + nodeId + "; check STATEHOUSE_NODE_ID and STATEHOUSE_DATA_DIR");
        }
        requireOwnRaftDirectory(identity, raft);
        return identity;
    }

    void write(NodeIdentity identity) throws IOException {
        DurableFile.replace(directory.resolve(FILE), IdentityText.encode(identity, Set.of()));
    }

    private void requireUnused() throws IOException {
        List<String> found = namesInUse(directory);
        if (!found.isEmpty()) {
            boolean hasOnlyState = found.size() == 1
                    && directory.resolve(found.getFirst()).equals(DiskGuard.stateDirectory(directory));
            throw refused("the data directory " + directory + " contains " + found + " but no " + FILE
                    + " file, so it is unknown which node they belong to; restore the file, or start with an"
                    + " empty directory"
                    + (hasOnlyState ? ". If it is a standby, first run statehoused restore URL --promote" : ""));
        }
    }

    /** Returns the names in the directory, except those that an unused one may contain. */
    static List<String> namesInUse(Path directory) throws IOException {
        return unexpectedNames(directory, IGNORED_NAMES);
    }

    /** Returns the error for an empty directory when the node may neither bootstrap nor join a cluster. */
    StartRefusedException refusedEmpty() {
        return refused("the data directory " + directory + " is empty. If " + nodeId
                + " should bootstrap a new cluster, start it with --init (STATEHOUSE_INIT=1) once. If it was"
                + " a member before, its disk is lost or not mounted: mount it, or start it with --join"
                + " (STATEHOUSE_JOIN=1) and admit it again: statehousectl cluster replace " + nodeId);
    }

    private NodeIdentity parse(Path file) throws IOException {
        try {
            return IdentityText.decode(Files.readAllBytes(file)).identity();
        } catch (UnreadableException e) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    e.isNewer()
                            ? file + " was written by a newer release: " + e.getMessage() + "; start that release"
                            : file + " is damaged: " + e.getMessage() + ". " + REPAIR,
                    e);
        }
    }

    private void requireOwnRaftDirectory(NodeIdentity identity, Path raft) throws IOException {
        if (identity.state() == NodeIdentity.State.FORMING) {
            return;
        }
        String own = String.valueOf(identity.clusterId());
        List<String> foreign = Files.isDirectory(raft) ? unexpectedNames(raft, Set.of(own)) : List.of();
        if (!foreign.isEmpty()) {
            throw refused("this node belongs to cluster " + own + ", but " + raft + " contains " + foreign
                    + "; these directories are from different nodes");
        }
        if (identity.state() == NodeIdentity.State.MEMBER && !Files.isDirectory(raft.resolve(own))) {
            throw refused(raft.resolve(own) + " is missing, and with it the votes and the log of " + nodeId
                    + ". Mount or restore it, or start with an empty directory and --join, then: statehousectl"
                    + " cluster replace " + nodeId);
        }
    }

    private static List<String> unexpectedNames(Path directory, Set<String> expected) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(path -> !StrayFiles.isStray(path))
                    .map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> !expected.contains(name))
                    .sorted()
                    .toList();
        }
    }

    static StartRefusedException refused(String message) {
        return new StartRefusedException(ExitCode.IDENTITY_REFUSED, message);
    }

    /** Generates the random id that a data directory gets when it is first used. */
    static UUID newIncarnation() {
        return UUID.randomUUID();
    }
}
