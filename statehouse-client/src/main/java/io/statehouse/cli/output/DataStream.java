package io.statehouse.cli.output;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A print stream for data that, unlike a plain one, keeps the cause of a write failure. */
public final class DataStream extends PrintStream {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Target target;
    private final @Nullable Path link;

    public DataStream(OutputStream to) {
        this(new Target(to), null);
    }

    private DataStream(Target target, @Nullable Path link) {
        super(new BufferedOutputStream(target, BUFFER_BYTES), false, StandardCharsets.UTF_8);
        this.target = target;
        this.link = link;
    }

    public static DataStream ofStdout() {
        return new DataStream(new Target(new FileOutputStream(FileDescriptor.out)), Path.of("/proc/self/fd/1"));
    }

    /** Returns the first write failure, or null if there was none. */
    public @Nullable IOException failure() {
        return target.failure;
    }

    /** Whether the reader of a pipe has ended, as after {@code | head}. */
    public boolean isReaderGone() {
        IOException failure = failure();
        return failure != null && (String.valueOf(failure.getMessage()).contains("Broken pipe") || isPipe());
    }

    /** Error messages may be localized, so also test for a pipe, whose writes fail only when the reader is gone. */
    private boolean isPipe() {
        try {
            return link != null && Files.readSymbolicLink(link).toString().startsWith("pipe:");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Remembers the first failure. */
    private static final class Target extends FilterOutputStream {
        private volatile @Nullable IOException failure;

        Target(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            try {
                out.write(bytes, from, length);
            } catch (IOException e) {
                failure = failure == null ? e : failure;
                throw e;
            }
        }
    }
}
