package io.statehouse.node.audit;

import io.statehouse.proto.file.OwnerOnly;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the lines of one audit stream to its newest file.
 *
 * <p>When {@link #append} returns, the line has reached the operating system and survives a process crash;
 * {@link #fsync} makes it survive a machine crash. A last line torn by a crash was never acknowledged, and is truncated
 * at the next start.
 *
 * <p>If a partial write cannot be undone or an fsync fails, the end of the file is unknown and no more lines are
 * written, because the next line would chain to one that may not exist.
 */
public final class AuditFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
    private static final String APPEND = "rw";
    private static final int TEXT_CHARACTERS_MAX = AuditFiles.LINE_BYTES_MAX / 2;

    private final AuditPlace place;
    private final AuditStream stream;
    private final InstantSource clock;

    /**
     * This field and all below are guarded by this, because each line chains to the previous one. A FileChannel is not
     * used, because interrupting a writing thread would close it permanently.
     */
    private RandomAccessFile file;

    private long bytes;
    private long number;

    /** Number of the current file's first line. */
    private long first;

    private String chain;
    private boolean isLost;

    private AuditFile(AuditPlace place, AuditStream stream, InstantSource clock, @Nullable End end) throws IOException {
        this.place = place;
        this.stream = stream;
        this.clock = clock;
        this.number = end == null ? 0 : end.last.number();
        this.chain = end == null ? AuditChain.START : end.last.chain();
        if (end == null) {
            this.file = begin();
        } else {
            this.file = new RandomAccessFile(end.file.toFile(), APPEND);
            this.bytes = end.bytes;
            this.first = end.first;
            cutAt(bytes);
        }
    }

    /**
     * The position at which appending to a file resumes.
     *
     * @param first number of the file's first line
     * @param bytes total size of its complete lines
     */
    private record End(Path file, long first, AuditChain.Line last, long bytes) {}

    /**
     * Opens the stream for appending after its last complete line.
     *
     * @throws IOException on an I/O error, or if the newest file does not start and end with audit lines
     */
    public static AuditFile open(AuditPlace place, AuditStream stream, InstantSource clock) throws IOException {
        if (!Files.isDirectory(place.directory())) {
            Files.createDirectory(place.directory(), OwnerOnly.directory(place.directory()));
        }
        for (Path file : AuditFiles.of(place.directory(), stream).reversed()) {
            End end = end(file);
            if (end != null) {
                return new AuditFile(place, stream, clock, end);
            }
            LOG.warn("audit file {} has no complete line and is deleted", file);
            Files.delete(file);
        }
        return new AuditFile(place, stream, clock, null);
    }

    /** Finds the end of a file. Returns null if it has no complete line, as after a crash during its creation. */
    private static @Nullable End end(Path file) throws IOException {
        try (var reader = new AuditFiles.Reader(file)) {
            String head = reader.next();
            String last = head;
            for (String line = head; line != null; line = reader.next()) {
                last = line;
            }
            if (reader.isCut()) {
                LOG.warn("the last line of audit file {} is incomplete and is removed", file);
            }
            if (head == null || last == null) {
                return null;
            }
            AuditChain.Line begun = AuditChain.parse(head);
            AuditChain.Line ended = AuditChain.parse(last);
            if (begun == null || ended == null) {
                throw new IOException("the first or the last line of " + file
                        + " is not an audit line, so the hash chain cannot continue; inspect it with statehoused"
                        + " verify-audit, then move the directory away and restart");
            }
            return new End(file, begun.number() + 1, ended, reader.wholeBytes());
        }
    }

    /**
     * Appends a line and returns its number and hash.
     *
     * @throws UncheckedIOException if the write fails; the audited action must then not be performed
     */
    public synchronized String append(String text) {
        String numbered = printable((number + 1) + " " + clock.instant() + " " + text);
        String line = AuditChain.bound(chain, numbered);
        try {
            requireKnownEnd();
            // Every file holds at least one line, however small the size limit is.
            if (number >= first && bytes + line.length() + 1 > place.fileBytesMax()) {
                rotate();
                line = AuditChain.bound(chain, numbered);
            }
            write(line);
        } catch (IOException e) {
            throw failed("write", e);
        }
        bytes += line.length() + 1;
        number++;
        chain = chainOf(line);
        return "line=" + number + " chain=" + chain;
    }

    /**
     * Makes all appended lines durable.
     *
     * @throws UncheckedIOException if the fsync fails, or if an earlier failure left the end of the file unknown
     */
    public synchronized void fsync() {
        try {
            requireKnownEnd();
            fsync(file);
        } catch (IOException e) {
            throw failed("fsync", e);
        }
    }

    private void requireKnownEnd() throws IOException {
        if (isLost) {
            throw new IOException("the disk failed earlier; repair it and restart the node");
        }
    }

    /** Treats a failed fsync as permanent: the kernel discards the dirty pages, so a retry would falsely succeed. */
    private void fsync(RandomAccessFile which) throws IOException {
        try {
            which.getFD().sync();
        } catch (IOException e) {
            isLost = true;
            throw e;
        }
    }

    private UncheckedIOException failed(String what, IOException failure) {
        return new UncheckedIOException("cannot " + what + " the audit log in " + place.directory(), failure);
    }

    private void rotate() throws IOException {
        fsync(file);
        RandomAccessFile full = file;
        file = begin();
        full.close();
        List<Path> files = AuditFiles.of(place.directory(), stream);
        for (Path oldest : files.subList(0, Math.max(0, files.size() - place.filesMax()))) {
            Files.delete(oldest);
        }
    }

    private RandomAccessFile begin() throws IOException {
        String head = AuditChain.head(place.node(), stream, number, chain);
        RandomAccessFile next =
                new RandomAccessFile(place.file(stream, number + 1).toFile(), APPEND);
        try (FileChannel directory = FileChannel.open(place.directory(), StandardOpenOption.READ)) {
            // Discard whatever an earlier attempt left.
            next.setLength(0);
            next.write(bytesOf(head));
            next.getFD().sync();
            directory.force(true);
        } catch (IOException e) {
            next.close();
            throw e;
        }
        bytes = head.length() + 1L;
        first = number + 1;
        chain = chainOf(head);
        return next;
    }

    /** Writes the whole line, or truncates the partial write on failure. */
    private void write(String line) throws IOException {
        try {
            file.write(bytesOf(line));
        } catch (IOException e) {
            isLost = true;
            cutAt(bytes);
            isLost = false;
            throw e;
        }
    }

    private void cutAt(long end) throws IOException {
        file.setLength(end);
        file.seek(end);
    }

    private static byte[] bytesOf(String line) {
        return (line + "\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String chainOf(String line) {
        return line.substring(line.length() - AuditChain.START.length());
    }

    private static String printable(String text) {
        String line = text.replaceAll("[^\\x20-\\x7e]", "?");
        return line.length() <= TEXT_CHARACTERS_MAX ? line : line.substring(0, TEXT_CHARACTERS_MAX);
    }

    /** Fsyncs and closes the file. */
    @Override
    public synchronized void close() {
        try (RandomAccessFile open = file) {
            open.getFD().sync();
        } catch (IOException e) {
            throw failed("fsync", e);
        }
    }
}
