package io.statehouse.raft.snapshot;

import io.statehouse.proto.file.Checksums;
import io.statehouse.raft.StateCopy.FileSum;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Writes the frames of a snapshot into a directory, reusing what it already holds, and verifies the result. */
public final class SnapshotFetch {
    /** A snapshot that fills the disk would end the process; one that is abandoned is requested again. */
    static final long FREE_BYTES_MIN = 2 * RaftOptions.FREE_BYTES_MIN;

    private final Path staging;
    private final LongSupplier freeBytes;
    private final PartialCopy leftovers;
    private final List<FileSum> written = new ArrayList<>();
    private @Nullable IncomingFile open;

    SnapshotFetch(Path staging) throws IOException {
        this(staging, () -> staging.toFile().getUsableSpace());
    }

    /** Creates a fetch that reads the free disk space from {@code freeBytes}. */
    SnapshotFetch(Path staging, LongSupplier freeBytes) throws IOException {
        this.staging = staging;
        this.freeBytes = freeBytes;
        this.leftovers = PartialCopy.read(staging);
    }

    /** The disk is too full for the snapshot. */
    static final class NoRoomException extends IOException {
        private static final long serialVersionUID = 1L;

        private NoRoomException(long free) {
            super("not enough disk space for the snapshot: " + free + " bytes are free, and " + FREE_BYTES_MIN
                    + " must remain; free space on the disk");
        }
    }

    private static final class IncomingFile {
        private final String name;
        private final FileChannel out;
        private final MessageDigest sha256;
        private long bytes;

        private IncomingFile(String name, FileChannel out, MessageDigest sha256, long bytes) {
            this.name = name;
            this.out = out;
            this.sha256 = sha256;
            this.bytes = bytes;
        }

        private void write(ByteBuffer piece) throws IOException {
            bytes += piece.remaining();
            sha256.update(piece.duplicate());
            for (var rest = piece.duplicate(); rest.hasRemaining(); ) {
                out.write(rest);
            }
        }

        private FileSum finish() throws IOException {
            out.close();
            return FileSum.of(name, bytes, sha256);
        }
    }

    /** Returns the encoded list of the files that need not be sent again. */
    byte[] offer() throws IOException {
        return new SnapshotManifest(leftovers.offer()).encode();
    }

    /** Returns when the directory holds exactly the files of the manifest. After a failure it keeps what has arrived. */
    void receive(Iterator<byte[]> frames) throws IOException {
        try {
            while (frames.hasNext()) {
                switch (SnapshotFrame.decode(frames.next())) {
                    case SnapshotFrame.Piece piece -> write(piece);
                    case SnapshotFrame.Keep keep -> keep(keep.file());
                    case SnapshotFrame.End end -> {
                        finishFile();
                        requireComplete(end.manifest(), frames);
                        for (String unused : leftovers.unused()) {
                            Files.delete(staging.resolve(unused));
                        }
                        return;
                    }
                }
            }
            throw new IOException("the snapshot ended without its manifest");
        } finally {
            if (open != null) {
                open.out.close();
            }
        }
    }

    private void write(SnapshotFrame.Piece piece) throws IOException {
        if (open == null || !open.name.equals(piece.file())) {
            finishFile();
            Path file = staging.resolve(piece.file());
            if (leftovers.take(piece.file()) != null) {
                // Never truncated: it may be a hard link to a file of the live database.
                Files.delete(file);
            }
            requireRoom();
            // CREATE_NEW: a second file of one name, or pieces out of order, are refused.
            var out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            open = new IncomingFile(piece.file(), out, Checksums.sha256(), 0);
        } else {
            requireRoom();
        }
        open.write(piece.bytes());
    }

    private void keep(String name) throws IOException {
        finishFile();
        PartialCopy.Prefix prefix = leftovers.take(name);
        if (prefix == null) {
            throw new IOException("the sender skipped the file " + name + ", which was not offered");
        }
        var out = FileChannel.open(staging.resolve(name), StandardOpenOption.APPEND);
        open = new IncomingFile(name, out, prefix.sha256(), prefix.sum().bytes());
    }

    private void requireRoom() throws IOException {
        long free = freeBytes.getAsLong();
        if (free < FREE_BYTES_MIN) {
            throw new NoRoomException(free);
        }
    }

    private void finishFile() throws IOException {
        if (open != null) {
            written.add(open.finish());
            open = null;
        }
    }

    private void requireComplete(SnapshotManifest manifest, Iterator<byte[]> frames) throws IOException {
        if (frames.hasNext()) {
            throw new IOException("the snapshot has data after its manifest");
        }
        if (!manifest.files().equals(written)) {
            throw new IOException("the files of the snapshot are not the "
                    + manifest.files().size() + " that its manifest names, or differ from them");
        }
    }

    /** Verifies every block of the copy, fsyncs it, and returns the log position that it holds. */
    public static LogPosition verify(SnapshotDirectory directory, Path staging) throws IOException {
        RocksStore.verify(staging);
        LogPosition position = directory.positionOf(staging);
        SnapshotDirectory.fsyncAll(staging);
        return position;
    }
}
