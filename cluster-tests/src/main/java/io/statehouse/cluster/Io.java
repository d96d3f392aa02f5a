package io.statehouse.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/** Performs I/O whose failure fails the run. */
public final class Io {
    private Io() {}

    /** Reads something. */
    public interface Reading<T> {
        T read() throws IOException;
    }

    /** Writes something. */
    public interface Writing {
        void write() throws IOException;
    }

    public static <T> T read(Reading<T> reading) {
        try {
            return reading.read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void write(Writing writing) {
        try {
            writing.write();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces a file's contents atomically. */
    public static void replace(Path file, String text) {
        write(() -> {
            Path written = Files.writeString(file.resolveSibling(file.getFileName() + ".tmp"), text);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    /** Reads a text resource in the package of a class. */
    public static String beside(Class<?> type, String name) {
        return read(() -> {
            try (var in = Objects.requireNonNull(type.getResourceAsStream(name), name)) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        });
    }
}
