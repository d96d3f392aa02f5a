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
 * Writes a file under a temporary name and renames it when it is complete. A device or pipe is written directly and is
 * not replaced.
 */
public final class CompleteFile {
    private static final int LINKS_MAX = 40;
    private static final Path DEVICES = Path.of("/dev/fd");
    private static final Path OWN_DESCRIPTORS =
            Path.of("/proc", String.valueOf(ProcessHandle.current().pid()), "fd");

    private CompleteFile() {}

    /** A destination for lines. */
    public interface Lines {
        void add(String line) throws IOException;
    }

    /** Produces the lines of a file. */
    public interface Body {
        void writeTo(Lines lines) throws IOException;
    }

    /** Returns whether a name refers to this program's stdout, as {@code -} and {@code /dev/stdout} do. */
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

    /** Resolves symbolic links, even if the target does not exist yet. */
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

    /**
     * Returns whether a path names an open file descriptor, such as {@code /dev/fd/3}, whose link target need not be a
     * file.
     */
    private static boolean isDescriptor(Path target) throws IOException {
        @Nullable Path directory = target.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return false;
        }
        Path real = directory.toRealPath();
        return real.equals(OWN_DESCRIPTORS) || real.equals(DEVICES);
    }
}
