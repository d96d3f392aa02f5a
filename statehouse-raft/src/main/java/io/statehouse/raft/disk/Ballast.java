package io.statehouse.raft.disk;

import io.statehouse.raft.settings.RaftOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that reserves disk space. If the disk is too full for a node to start, deleting the file frees enough space to
 * start and clean up.
 */
public final class Ballast {
    /** The file name in the data directory. */
    public static final String NAME = "ballast";

    /** The space that a node needs to start, so that deleting the file suffices on a completely full disk. */
    public static final long BYTES = RaftOptions.FREE_BYTES_MIN;

    private static final int PIECE_BYTES = 1 << 20;

    /** Generates nonzero content, because a compressing file system would allocate no space for zeros. */
    private static final int FACTOR = 31;

    private Ballast() {}

    /** Returns whether the file exists at its full size. */
    public static boolean exists(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(NAME);
        return Files.exists(file) && Files.size(file) == BYTES;
    }

    /** Writes the file, blocking until it is complete. */
    public static void take(Path dataDirectory) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        for (int index = 1; index < piece.length; index++) {
            piece[index] = (byte) (piece[index - 1] * FACTOR + index);
        }
        try (OutputStream file = Files.newOutputStream(dataDirectory.resolve(NAME))) {
            for (long written = 0; written < BYTES; written += PIECE_BYTES) {
                file.write(piece);
            }
        }
    }
}
