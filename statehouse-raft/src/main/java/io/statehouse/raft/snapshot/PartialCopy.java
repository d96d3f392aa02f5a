package io.statehouse.raft.snapshot;

import io.statehouse.proto.file.Checksums;
import io.statehouse.raft.StateCopy.FileSum;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The files that earlier attempts left in the directory of an incoming snapshot, complete or not.
 *
 * <p>The receiver offers them to the sender by checksum. Names alone prove nothing: each member numbers its own files, and a crash
 * may have lost unsynced bytes.
 */
final class PartialCopy {
    private final Map<String, Prefix> files = new HashMap<>();

    /** The start of a file, with the digest to continue from. */
    record Prefix(FileSum sum, MessageDigest sha256) {}

    private PartialCopy() {}

    /** Reads every file of the directory. */
    static PartialCopy read(Path directory) throws IOException {
        var copy = new PartialCopy();
        try (var paths = Files.newDirectoryStream(directory)) {
            for (Path path : paths) {
                String name = path.getFileName().toString();
                MessageDigest sha256 = Checksums.sha256();
                try (InputStream in = new DigestInputStream(Files.newInputStream(path), sha256)) {
                    long bytes = in.transferTo(OutputStream.nullOutputStream());
                    copy.files.put(name, new Prefix(FileSum.of(name, bytes, sha256), sha256));
                }
            }
        }
        return copy;
    }

    /** Returns the files to offer. Foreign files, such as those that NFS hides behind a dot, are left out. */
    List<FileSum> offer() {
        return files.values().stream()
                .map(Prefix::sum)
                .filter(file -> file.bytes() > 0 && SnapshotManifest.isPlainName(file.name()))
                .toList();
    }

    /** Removes a file from the leftovers and returns it, or null if it is not among them. */
    @Nullable
    Prefix take(String name) {
        return files.remove(name);
    }

    /** Returns the names of the files that were not taken. */
    List<String> unused() {
        return List.copyOf(files.keySet());
    }
}
