package io.statehouse.node.audit;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds and reads audit log files. */
final class AuditFiles {
    /** Maximum length of an audit line, including its newline. */
    static final int LINE_BYTES_MAX = 16 << 10;

    /** Marks a truncated line. No hash ends this way, so the line fails to parse. */
    private static final String TOO_LONG = "...";

    private AuditFiles() {}

    /** Returns the files of a stream, oldest first. */
    static List<Path> of(Path directory, AuditStream stream) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(stream.diskName() + "-[0-9]{18}\\.log"))
                    .sorted()
                    .toList();
        }
    }

    static final class Reader implements AutoCloseable {
        private final InputStream in;
        private boolean isCut;
        private long wholeBytes;

        Reader(Path file) throws IOException {
            in = new BufferedInputStream(Files.newInputStream(file));
        }

        /**
         * Returns the next complete line byte for byte, or null at the end of the file. An overlong line is truncated
         * and does not parse as an audit line.
         */
        @Nullable
        String next() throws IOException {
            var line = new ByteArrayOutputStream();
            long length = 0;
            for (int read = in.read(); read >= 0; read = in.read()) {
                length++;
                if (read == '\n') {
                    wholeBytes += length;
                    return line.toString(StandardCharsets.ISO_8859_1) + (length > LINE_BYTES_MAX ? TOO_LONG : "");
                }
                if (length < LINE_BYTES_MAX) {
                    line.write(read);
                }
            }
            isCut = length > 0;
            return null;
        }

        /** Returns whether the last line lacks its newline. */
        boolean isCut() {
            return isCut;
        }

        /** Returns the total size of the lines returned so far. */
        long wholeBytes() {
            return wholeBytes;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
