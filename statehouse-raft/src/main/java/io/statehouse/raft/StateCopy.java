package io.statehouse.raft;

import io.statehouse.proto.file.Checksums;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An on-disk copy of a member's state, read in chunks for transfer.
 *
 * <p>The copy owns its files, so later changes to the state do not affect it. It holds disk space until it is closed;
 * files left by a crash are removed at the next startup. Not thread-safe.
 */
public final class StateCopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateCopy.class);
    private static final int SKIP_BYTES = 1 << 16;

    private final Path directory;
    private final Applied holds;
    private final List<Path> files;
    private final Iterator<Path> rest;
    private final Consumer<Path> verifier;
    private final List<FileSum> sums = new ArrayList<>();

    /** The open copies that share the files. */
    private final AtomicInteger readers;

    private boolean isClosed;
    private Map<String, FileSum> offered = Map.of();
    private @Nullable OutgoingFile open;

    private StateCopy(Path directory, Applied holds, List<Path> files, Consumer<Path> verifier, AtomicInteger readers) {
        this.directory = directory;
        this.readers = readers;
        this.holds = holds;
        this.files = files;
        this.rest = files.iterator();
        this.verifier = verifier;
    }

    /** The size and checksum of a file. The name is a plain file name, never a path. */
    public record FileSum(String name, long bytes, String sha256) {
        /** Describes the bytes that a digest has seen so far. The digest can be continued afterwards. */
        public static FileSum of(String name, long bytes, MessageDigest sha256) {
            try {
                return new FileSum(name, bytes, HexFormat.of().formatHex(((MessageDigest) sha256.clone()).digest()));
            } catch (CloneNotSupportedException e) {
                throw new IllegalStateException("the SHA-256 of this JDK cannot be cloned", e);
            }
        }
    }

    /**
     * A chunk of a file. A file's chunks are consecutive and in order, and an empty file has one empty chunk.
     *
     * @param skippedBytes if positive, the chunk is empty and replaces a prefix that the receiver already has
     */
    public record Piece(String file, ByteBuffer bytes, long skippedBytes) {}

    /**
     * Takes ownership of a directory of regular files.
     *
     * @param verifier called for each file just before it is read; throws if the file is damaged
     */
    public static StateCopy of(Path directory, Applied holds, Consumer<Path> verifier) throws IOException {
        try (var files = Files.list(directory)) {
            return new StateCopy(directory, holds, files.sorted().toList(), verifier, new AtomicInteger(1));
        }
    }

    private static final class OutgoingFile {
        private final String name;
        private final InputStream in;
        private final MessageDigest sha256 = Checksums.sha256();
        private long bytes;
        private boolean isBegun;

        private OutgoingFile(Path path) throws IOException {
            this.name = path.getFileName().toString();
            this.in = Files.newInputStream(path);
        }

        /** Reads the start of the file and returns whether it has the given checksum. */
        private boolean skipIfEqual(FileSum prefix) throws IOException {
            while (bytes < prefix.bytes()) {
                byte[] read = in.readNBytes((int) Math.min(SKIP_BYTES, prefix.bytes() - bytes));
                if (read.length == 0) {
                    return false;
                }
                sha256.update(read);
                bytes += read.length;
            }
            return FileSum.of(name, bytes, sha256).equals(prefix);
        }
    }

    /** Returns another reader of the same files, from their start. The files are deleted when the last reader is closed. */
    public StateCopy share() {
        readers.incrementAndGet();
        return new StateCopy(directory, holds, files, verifier, readers);
    }

    public boolean hasSameFiles(StateCopy other) {
        return directory.equals(other.directory);
    }

    /** Returns the applied position of the copied state. */
    public Applied holds() {
        return holds;
    }

    /** Returns the files, for a reader that does not use {@link #next}. It must {@link #verify} those that it reads. */
    public List<Path> paths() {
        return files;
    }

    /** Throws if one of the {@link #paths} is damaged. */
    public void verify(Path file) {
        verifier.accept(file);
    }

    /** Returns the total size of the files, regardless of how much has been read. */
    public long bytes() {
        try {
            long bytes = 0;
            for (Path file : files) {
                bytes += Files.size(file);
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Names the files, or starts of files, that the receiver has. Those whose checksums match are skipped. */
    public void skip(List<FileSum> received) {
        offered = received.stream().collect(Collectors.toMap(FileSum::name, file -> file, (first, second) -> first));
    }

    /** Reads the next chunk. Returns null at the end, when {@link #files} is complete. */
    public @Nullable Piece next(int bytesMax) throws IOException {
        while (open != null || rest.hasNext()) {
            OutgoingFile file = open == null ? begin(rest.next()) : open;
            open = file;
            if (!file.isBegun && file.bytes > 0) {
                file.isBegun = true;
                return new Piece(file.name, ByteBuffer.allocate(0), file.bytes);
            }
            byte[] piece = file.in.readNBytes(bytesMax);
            if (piece.length > 0 || !file.isBegun) {
                file.isBegun = true;
                file.bytes += piece.length;
                file.sha256.update(piece);
                return new Piece(file.name, ByteBuffer.wrap(piece), 0);
            }
            file.in.close();
            sums.add(FileSum.of(file.name, file.bytes, file.sha256));
            open = null;
        }
        return null;
    }

    private OutgoingFile begin(Path path) throws IOException {
        verifier.accept(path);
        FileSum prefix = offered.get(path.getFileName().toString());
        if (prefix != null && prefix.bytes() <= Files.size(path)) {
            var file = new OutgoingFile(path);
            // So that close() finds it if reading fails.
            open = file;
            if (file.skipIfEqual(prefix)) {
                return file;
            }
            file.in.close();
        }
        return new OutgoingFile(path);
    }

    /** Returns the files that have been read completely, in the order in which they were read. */
    public List<FileSum> files() {
        return List.copyOf(sums);
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        boolean isLast = readers.decrementAndGet() == 0;
        try {
            if (open != null) {
                open.in.close();
            }
            if (!isLast) {
                return;
            }
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete a copy of the state; it is removed at the next start path={}", directory, e);
        }
    }
}
