package io.statehouse.cli.input;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file that appears under its name when it is complete. What is no file, such as a device or a pipe, is written
 * straight away and stays what it is.
 */
public final class CompleteFile {
    private static final int LINKS_MAX = 40;
    private static final Path DEVICES = Path.of("/dev/fd");
    private static final Path OWN_DESCRIPTORS =
            Path.of("/proc", String.valueOf(ProcessHandle.current().pid()), "fd");

    private CompleteFile() {}

    /** Where lines go. */
    public interface Lines {
        void add(String line) throws IOException;
    }

    /** Hands lines on. */
    public interface Body {
        void writeTo(Lines lines) throws IOException;
    }

    /** Whether a file is this program's stdout by another name, such as {@code -} or {@code /dev/stdout}. */
    public static boolean isStdout(String file) throws IOException {
        if (file.isEmpty()) {
            return false;
        }
        if (file.equals("-")) {
            return true;
        }
        Path target = followed(InputText.path(file).toAbsolutePath());
        return isDescriptor(target) && target.endsWith("1");
    }

    public static void write(String file, Body body) throws IOException {
        Path target = followed(InputText.path(file).toAbsolutePath());
        Path directory = target.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new UsageError("cannot write " + file + ": the directory " + directory + " does not exist");
        }
        if (Files.isDirectory(target)) {
            throw new UsageError(file + " is a directory, not a file");
        }
        if (isDescriptor(target) || (Files.exists(target) && !Files.isRegularFile(target))) {
            try (BufferedWriter writer =
                    Files.newBufferedWriter(target, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
                write(writer, body);
            }
            return;
        }
        Path unfinished = Files.createTempFile(directory, ".statehousectl-", ".part");
        try {
            try (BufferedWriter writer = Files.newBufferedWriter(unfinished)) {
                write(writer, body);
            }
            Files.move(unfinished, target, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static void write(BufferedWriter writer, Body body) throws IOException {
        body.writeTo(line -> {
            writer.write(line);
            writer.write('\n');
        });
    }

    /** What a link leads to, also when that does not exist yet. */
    private static Path followed(Path file) throws IOException {
        Path target = file;
        for (int i = 0; i < LINKS_MAX; i++) {
            if (isDescriptor(target) || !Files.isSymbolicLink(target)) {
                return target;
            }
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        throw new FileSystemLoopException(file.toString());
    }

    /** Whether it stands for what is open already, as {@code /dev/fd/3} does; the link there need not name a file. */
    private static boolean isDescriptor(Path target) throws IOException {
        @Nullable Path directory = target.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return false;
        }
        Path real = directory.toRealPath();
        return real.equals(OWN_DESCRIPTORS) || real.equals(DEVICES);
    }
}
