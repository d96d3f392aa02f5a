package io.statehouse.raft.disk;

import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import io.statehouse.statemachine.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The Raft log in the data directory of a stopped node. */
public final class OfflineLog {
    private final Path directory;
    private final NodeIdentity identity;

    /** Receives one entry in Ratis's encoding. */
    @FunctionalInterface
    public interface Reader {
        void read(LogPosition position, ByteBuffer entry) throws IOException;
    }

    private OfflineLog(Path directory, NodeIdentity identity) {
        this.directory = directory;
        this.identity = identity;
    }

    /**
     * Opens the log of a data directory.
     *
     * @throws StartRefusedException if the directory does not belong to a node that has been a member
     */
    public static OfflineLog of(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(IdentityCheck.FILE);
        if (!Files.exists(file)) {
            throw IdentityCheck.refused(dataDirectory + " is not a node's data directory");
        }
        try {
            NodeIdentity identity =
                    IdentityText.decode(Files.readAllBytes(file)).identity();
            boolean hasLog =
                    identity.state() == NodeIdentity.State.MEMBER || identity.state() == NodeIdentity.State.REMOVED;
            if (!hasLog) {
                throw IdentityCheck.refused("node " + identity.nodeId() + " was never a member, so it has no log");
            }
            return new OfflineLog(dataDirectory, identity);
        } catch (UnreadableException e) {
            throw IdentityCheck.refused(file + " cannot be read: " + e.getMessage());
        }
    }

    public String clusterId() {
        return String.valueOf(identity.clusterId());
    }

    public String nodeId() {
        return identity.nodeId();
    }

    /**
     * Verifies the log as at startup: truncates a torn record that was never acknowledged, and rejects any other
     * damage.
     *
     * @param durable the durable position of the state
     * @return the last entry
     * @throws StartRefusedException with the details; nothing was changed
     */
    public LogPosition verify(LogPosition durable) throws IOException {
        Path marks = directory.resolve(DiskGuard.MARKS);
        LogTailCheck check = new LogTailCheck(segments(), LogMarks.read(marks), durable);
        check.verify().write(marks);
        return check.last();
    }

    /** Reads the entries after a position, in order. The log must have been verified. */
    public void read(LogPosition after, Reader reader) throws IOException {
        for (SegmentFile segment : SegmentFile.list(segments())) {
            byte[] file = Files.readAllBytes(segment.path());
            int offset = SegmentScan.HEADER.length;
            for (LogRecord record = LogRecord.intactAt(file, offset);
                    record != null;
                    record = LogRecord.intactAt(file, offset)) {
                if (record.position().index() > after.index()) {
                    reader.read(record.position(), record.entryIn(file));
                }
                offset = record.end();
            }
        }
    }

    private Path segments() {
        return DiskGuard.metadataDirectory(directory, identity);
    }
}
