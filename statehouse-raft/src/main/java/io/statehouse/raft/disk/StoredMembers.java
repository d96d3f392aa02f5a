package io.statehouse.raft.disk;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/** Reads from a data directory, without starting a node, whether it has other members. */
public final class StoredMembers {
    private StoredMembers() {}

    /**
     * Keeps a single node from starting on a cluster member's directory. It would announce its address to the other
     * members, and a copy would then take the original's place.
     *
     * @throws StartRefusedException if the directory's cluster has several members
     */
    public static void requireSingle(Path dataDirectory) {
        requireSingle(dataDirectory, count(dataDirectory));
    }

    /** Throws a {@link StartRefusedException} if the number of members is above one. */
    public static void requireSingle(Path dataDirectory, long members) {
        if (members > 1) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    dataDirectory + " belongs to a cluster of " + members + " members, and local mode runs a single"
                            + " node; start the cluster and connect to its addresses");
        }
    }

    /** Returns 0 if the directory is new or unreadable. {@link DiskGuard} reports damage before a node contacts anyone. */
    private static long count(Path dataDirectory) {
        try {
            NodeIdentity identity = IdentityText.decode(Files.readAllBytes(dataDirectory.resolve(IdentityCheck.FILE)))
                    .identity();
            Path file = DiskGuard.metadataDirectory(dataDirectory, identity).resolve(MetadataWitness.CONF);
            if (!Files.exists(file)) {
                return identity.founders().size();
            }
            RaftConfigurationProto stored =
                    LogEntryProto.parseFrom(Files.readAllBytes(file)).getConfigurationEntry();
            return Stream.of(stored.getPeersList(), stored.getOldPeersList(), stored.getListenersList())
                    .flatMap(List::stream)
                    .map(RaftPeerProto::getId)
                    .distinct()
                    .count();
        } catch (IOException | UnreadableException e) {
            return 0;
        }
    }
}
