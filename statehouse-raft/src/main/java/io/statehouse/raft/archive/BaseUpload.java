package io.statehouse.raft.archive;

import io.statehouse.proto.file.Checksums;
import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.StateCopy;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads a checkpoint as a base. Pieces are named by their contents, so those that the archive already has are not sent again.
 *
 * <p>{@link #run} is called by one thread.
 */
final class BaseUpload {
    private static final Logger LOG = LoggerFactory.getLogger(BaseUpload.class);
    private static final int PIECE_BYTES = 8 << 20;
    private static final int PIECES_CHECKED = 16;

    /** How long a finished base waits for a log upload that makes no progress. */
    private static final Duration LOG_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration LOG_POLL = Duration.ofMillis(50);

    private final ArchivedMember member;
    private final ClusterArchive archive;
    private final Catalog catalog;

    /** The pieces of the SST files that were read before, which spares reading them again. A restart only costs that read. */
    private final Map<FileIdentity, List<Manifest.Piece>> known = new HashMap<>();

    /**
     * Identifies an SST file, which never changes. The name is not enough, because an installed snapshot reuses names. A checkpoint
     * links the file, so the inode and the time are the same in each.
     */
    private record FileIdentity(
            String name, long bytes, @Nullable Object inode, FileTime modified) {}

    private record Uploaded(BaseName name, Manifest manifest) {}

    BaseUpload(ArchivedMember member, ClusterArchive archive, Catalog catalog) {
        this.member = member;
        this.archive = archive;
        this.catalog = catalog;
    }

    /**
     * Uploads a base.
     *
     * @param shipLog requests an immediate upload of the log
     * @param isFull whether to replace the pieces that the archive already has
     */
    void run(Runnable shipLog, boolean isFull) throws IOException {
        // Listed first, so that no checkpoint is taken while the store is down.
        Map<String, Long> stored = archive.pieceSizes();
        if (isFull) {
            stored.clear();
        }
        dropDamaged(stored);
        catalog.beginBase(member.applied().position().index());
        try {
            Uploaded base = uploadCheckpoint(stored);
            shipLog.run();
            awaitLog(base.name().index());
            publish(base.name(), base.manifest());
        } finally {
            catalog.endBase();
        }
    }

    /** Reads a random sample of the pieces back. A damaged one would otherwise be reused for as long as its SST file lives. */
    private void dropDamaged(Map<String, Long> stored) throws IOException {
        List<String> names = new ArrayList<>(stored.keySet());
        names.removeIf(name -> !Manifest.Piece.isName(name));
        Collections.shuffle(names, member.random());
        for (String name : names.subList(0, Math.min(PIECES_CHECKED, names.size()))) {
            try {
                int _ = archive.read(name, contents -> contents.length);
            } catch (BadObjectException e) {
                LOG.warn("{}; it is uploaded again if this base needs it", e.getMessage());
                stored.remove(name);
            }
        }
    }

    private Uploaded uploadCheckpoint(Map<String, Long> stored) throws IOException {
        // Read before the checkpoint, for which it then holds too.
        CommitTs clean =
                member.replica().query(state -> state.cleanups().latest().closedThrough());
        long now = member.clock().millis();
        try (StateCopy copy = member.replica().copyFileByFile(member.directory())) {
            var files = new Pass(copy, stored);
            List<Manifest.File> uploaded = files.uploadAll();
            Applied holds = copy.holds();
            var mark = new Mark(
                    holds.position().index(),
                    holds.commitTs(),
                    Math.max(now, holds.logWallMillis()),
                    catalog.erasures().count());
            return new Uploaded(
                    new BaseName(mark, archive.keys().writer().id()),
                    new Manifest(StateHashes.of(holds), clean, files.sentBytes, uploaded));
        }
    }

    /** The log continues after the newest base, so a base that overtook it would leave a gap. */
    private void awaitLog(long index) throws IOException {
        long reached = -1;
        long progressNanos = System.nanoTime();
        while (catalog.isExtendable(member.logStart())
                && catalog.restorableIndex() < index
                && System.nanoTime() - progressNanos < LOG_TIMEOUT.toNanos()) {
            if (catalog.restorableIndex() > reached) {
                reached = catalog.restorableIndex();
                progressNanos = System.nanoTime();
            }
            if (!ConditionWait.isOver(LOG_POLL)) {
                throw new InterruptedIOException("the base upload was canceled");
            }
        }
    }

    /** Writes the manifest, and withdraws it if another member's expiry has deleted a reused piece meanwhile. */
    private void publish(BaseName name, Manifest manifest) throws IOException {
        archive.write(name.toString(), manifest.encode(), member.random());
        Map<String, Long> stored = archive.pieceSizes();
        for (Manifest.Piece piece : manifest.pieces()) {
            if (!isStored(piece, stored)) {
                archive.delete(name.toString());
                catalog.remove(name);
                throw new IOException(
                        "a base was withdrawn, because " + archive.fullName(piece.name()) + " has disappeared");
            }
        }
        catalog.add(name, manifest);
        LOG.info(
                "base archived member={} commit_ts={} bytes={} sent_bytes={}",
                member.id(),
                name.mark().commit(),
                manifest.bytes(),
                manifest.sentBytes());
    }

    private boolean isStored(Manifest.Piece piece, Map<String, Long> stored) {
        return stored.getOrDefault(piece.name(), -1L) == storedBytes(piece);
    }

    private long storedBytes(Manifest.Piece piece) {
        return (long) piece.bytes() + ObjectFormat.overhead(archive.keys().writer());
    }

    /** One pass over the files of a checkpoint. */
    private final class Pass {
        private final StateCopy copy;
        private final Map<String, Long> stored;
        private long sentBytes;

        Pass(StateCopy copy, Map<String, Long> stored) {
            this.copy = copy;
            this.stored = stored;
        }

        List<Manifest.File> uploadAll() throws IOException {
            Map<FileIdentity, Path> paths = new LinkedHashMap<>();
            for (Path path : copy.paths()) {
                var file = Files.readAttributes(path, BasicFileAttributes.class);
                String name = String.valueOf(path.getFileName());
                paths.put(new FileIdentity(name, file.size(), file.fileKey(), file.lastModifiedTime()), path);
            }
            known.keySet().retainAll(paths.keySet());
            List<Manifest.File> files = new ArrayList<>();
            for (var file : paths.entrySet()) {
                files.add(new Manifest.File(file.getKey().name(), piecesOf(file.getKey(), file.getValue())));
            }
            return files;
        }

        private List<Manifest.Piece> piecesOf(FileIdentity file, Path path) throws IOException {
            List<Manifest.Piece> before = known.get(file);
            if (before != null && before.stream().allMatch(piece -> isStored(piece, stored))) {
                return before;
            }
            copy.verify(path);
            List<Manifest.Piece> pieces = new ArrayList<>();
            try (InputStream in = Files.newInputStream(path)) {
                for (byte[] bytes = in.readNBytes(PIECE_BYTES); bytes.length > 0; bytes = in.readNBytes(PIECE_BYTES)) {
                    pieces.add(upload(bytes));
                }
            }
            if (file.name().endsWith(".sst")) {
                known.put(file, pieces);
            }
            return pieces;
        }

        private Manifest.Piece upload(byte[] bytes) throws IOException {
            if (Thread.currentThread().isInterrupted() || !member.isLeading()) {
                // The next leader uploads its own files, so this is a cancellation and not a failure.
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the base upload was canceled");
            }
            ArchiveKeys.Key key = archive.keys().writer();
            byte[] hash = Checksums.sha256().digest(bytes);
            var piece = new Manifest.Piece(
                    HexFormat.of().formatHex(key.isPlain() ? hash : key.derive("piece", hash)), bytes.length);
            if (!isStored(piece, stored)) {
                archive.write(piece.name(), bytes, member.random());
                stored.put(piece.name(), storedBytes(piece));
                sentBytes += bytes.length;
            }
            return piece;
        }
    }
}
