package io.statehouse.raft.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The segment files of the Raft log at one moment, oldest first.
 *
 * @param lastIndex the index of the last entry in the log
 */
public record LogSegments(List<Segment> files, long lastIndex) {
    /** One file, with the indexes of its first and last entry. */
    public record Segment(long first, long last, long bytes) {}

    /** Lists the segments from a start index on. Earlier files are purged and about to be deleted. */
    public static LogSegments read(Path dataDirectory, NodeIdentity identity, long startIndex, long lastIndex)
            throws IOException {
        List<Segment> files = SegmentFile.list(DiskGuard.metadataDirectory(dataDirectory, identity)).stream()
                .filter(file -> file.first() >= startIndex)
                .map(file -> new Segment(
                        file.first(),
                        Objects.requireNonNullElse(file.last(), lastIndex),
                        file.path().toFile().length()))
                .toList();
        return new LogSegments(files, lastIndex);
    }

    /** Makes the deletion of purged segments durable. */
    public static void fsyncDirectory(Path dataDirectory, NodeIdentity identity) throws IOException {
        DurableFile.fsyncDirectory(DiskGuard.metadataDirectory(dataDirectory, identity));
    }

    public long entries() {
        return files.isEmpty() ? 0 : lastIndex - files.getFirst().first() + 1;
    }

    public long bytes() {
        return files.stream().mapToLong(Segment::bytes).sum();
    }
}
