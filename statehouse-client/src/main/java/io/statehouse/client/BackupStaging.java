package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.file.BackupNames;
import io.statehouse.proto.file.Checksums;
import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.proto.v1.BackupFile;
import io.statehouse.proto.v1.BackupManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes an incoming backup to a staging directory next to its target, and deletes it unless it is completed.
 *
 * <p>The sending node is not trusted: file names must be plain, each file is written only once, and the total size must
 * not exceed the announced size, which must fit on the disk.
 */
final class BackupStaging implements AutoCloseable {
    private static final int FORMAT = 1;
    private static final int FILES_MAX = 1_000_000;
    private static final long FREE_BYTES_KEPT = 64L << 20;
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,200}");
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._:-]{1,100}");

    private final Path target;
    private final Path staging;
    private final StagingLock lock;
    private final SortedMap<String, String> sums = new TreeMap<>();
    private @Nullable Arrival open;
    private long bytesMax;
    private long bytes;
    private boolean isFinished;

    private BackupStaging(Path target, Path staging, StagingLock lock) {
        this.lock = lock;
        this.target = target;
        this.staging = staging;
    }

    /** A file that is still being received. */
    private static final class Arrival {
        private final String name;
        private final FileChannel out;
        private final MessageDigest sha256 = Checksums.sha256();

        private Arrival(String name, FileChannel out) {
            this.name = name;
            this.out = out;
        }

        private void append(ByteString data) throws IOException {
            for (ByteBuffer part : data.asReadOnlyByteBufferList()) {
                sha256.update(part.duplicate());
                while (part.hasRemaining()) {
                    out.write(part);
                }
            }
        }
    }

    /** Creates the staging directory for a target, which must be missing or empty. */
    static BackupStaging nextTo(Path directory) throws IOException {
        Path target = directory.toAbsolutePath().normalize();
        requireUnused(target, directory);
        Path staging = target.resolveSibling(target.getFileName() + BackupNames.PARTIAL);
        Path parent = target.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        return new BackupStaging(target, staging, StagingLock.acquire(staging));
    }

    private static void requireUnused(Path target, Path named) throws IOException {
        if (target.getFileName() == null) {
            throw new BackupFailedException(named + " is not a valid backup directory");
        }
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        boolean isEmpty = false;
        if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.newDirectoryStream(target)) {
                isEmpty = !entries.iterator().hasNext();
            }
        }
        if (!isEmpty) {
            throw new BackupFailedException(named + " exists and is not an empty directory; use a new directory");
        }
        if (isMountPoint(target)) {
            throw new BackupFailedException(
                    named + " is a mount point, so the finished backup cannot be renamed to it; use a new"
                            + " subdirectory, such as " + named.resolve("backup"));
        }
    }

    /** Detects a mount point, which cannot be a target because its staging directory would be on another disk. */
    static boolean isMountPoint(Path directory) throws IOException {
        Path parent = directory.getParent();
        return parent != null && !Files.getFileStore(directory).equals(Files.getFileStore(parent));
    }

    /** Checks that the announced size fits on the disk. Must be called before any data is written. */
    void begin(long announced) throws IOException {
        long room = Files.getFileStore(staging).getUsableSpace() - FREE_BYTES_KEPT;
        if (announced < 0 || announced > room) {
            throw new BackupFailedException("the backup needs " + announced + " bytes, but only " + Math.max(0, room)
                    + " are available in " + target.getParent());
        }
        bytesMax = announced;
    }

    void write(String name, ByteString data) throws IOException {
        Arrival file = open;
        if (file == null || !file.name.equals(name)) {
            finishFile();
            file = create(name);
            open = file;
        }
        bytes += data.size();
        if (bytes > bytesMax) {
            throw new BackupFailedException("the node sent more than the " + bytesMax + " bytes it announced");
        }
        file.append(data);
    }

    private Arrival create(String name) throws IOException {
        if (!PLAIN_NAME.matcher(name).matches() || name.equals(BackupNames.SUMS) || name.equals(BackupNames.ABOUT)) {
            throw new BackupFailedException(
                    "the node sent a file named '" + name + "', which is not an allowed file name");
        }
        if (sums.containsKey(name) || sums.size() >= FILES_MAX) {
            throw new BackupFailedException("the node sent '" + name + "' twice, or more than " + FILES_MAX + " files");
        }
        return new Arrival(name, begin(staging.resolve(name)));
    }

    /** Creates a file that only its owner can access, because a backup contains all data of the cluster. */
    private static FileChannel begin(Path file) throws IOException {
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OwnerOnly.file(file));
    }

    private void finishFile() throws IOException {
        Arrival file = open;
        if (file != null) {
            file.out.force(true);
            file.out.close();
            sums.put(file.name, HexFormat.of().formatHex(file.sha256.digest()));
            open = null;
        }
    }

    /**
     * Verifies the received files against the manifest, writes the checksum list last, and then renames the staging
     * directory to the target.
     */
    Backup finish(BackupManifest manifest) throws IOException {
        finishFile();
        requireComplete(manifest);
        int files = sums.size();
        writeText(BackupNames.ABOUT, about(manifest));
        var list = new StringBuilder();
        sums.forEach((name, sum) -> list.append(sum).append("  ").append(name).append('\n'));
        writeText(BackupNames.SUMS, list.toString());
        lock.deleteLockFile();
        fsync(staging);
        Files.move(staging, target, StandardCopyOption.ATOMIC_MOVE);
        isFinished = true;
        Path parent = target.getParent();
        if (parent != null) {
            fsync(parent);
        }
        HexFormat hex = HexFormat.of();
        return new Backup(
                target,
                manifest.getClusterId(),
                manifest.getNodeId(),
                manifest.getCommitTs(),
                Instant.ofEpochMilli(manifest.getWallTimeMs()),
                hex.formatHex(manifest.getChainHash().toByteArray()),
                hex.formatHex(manifest.getDigest().toByteArray()),
                files,
                bytes);
    }

    private void requireComplete(BackupManifest manifest) throws IOException {
        if (manifest.getFormat() != FORMAT) {
            throw new BackupFailedException(
                    "the backup has format " + manifest.getFormat() + "; this client supports " + FORMAT);
        }
        SortedMap<String, String> sent = new TreeMap<>();
        for (BackupFile file : manifest.getFilesList()) {
            sent.put(file.getName(), HexFormat.of().formatHex(file.getSha256().toByteArray()));
        }
        for (Map.Entry<String, String> file : sent.entrySet()) {
            if (!file.getValue().equals(sums.get(file.getKey()))) {
                throw new BackupFailedException(
                        "'" + file.getKey() + "' does not match its size or checksum in the manifest");
            }
        }
        if (sent.size() != sums.size() || sums.isEmpty()) {
            throw new BackupFailedException("the files that the node sent do not match its manifest");
        }
    }

    private static String about(BackupManifest manifest) throws IOException {
        HexFormat hex = HexFormat.of();
        return "format=" + FORMAT + "\ncluster=" + word("cluster_id", manifest.getClusterId()) + "\nnode="
                + word("node_id", manifest.getNodeId()) + "\ncommit_ts=" + manifest.getCommitTs() + "\nwall_time_ms="
                + manifest.getWallTimeMs() + "\nchain_hash="
                + word("chain_hash", hex.formatHex(manifest.getChainHash().toByteArray())) + "\ndigest="
                + word("digest", hex.formatHex(manifest.getDigest().toByteArray())) + "\n";
    }

    private static String word(String field, String text) throws IOException {
        if (!WORD.matcher(text).matches()) {
            throw new BackupFailedException("the node's manifest has no usable " + field);
        }
        return text;
    }

    private void writeText(String name, String text) throws IOException {
        var file = new Arrival(name, begin(staging.resolve(name)));
        open = file;
        file.append(ByteString.copyFromUtf8(text));
        finishFile();
    }

    private static void fsync(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns the number of bytes received so far. */
    long bytes() {
        return bytes;
    }

    /** Deletes the staging directory if the backup was not finished. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (open != null) {
                open.out.close();
            }
            if (!isFinished) {
                lock.deleteContents();
                lock.deleteLockFile();
                Files.delete(staging);
            }
        }
    }
}
