package io.statehouse.proto.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Attributes that make new files and directories accessible only to their owner, regardless of the umask. They are
 * empty on file systems without POSIX permissions.
 */
public final class OwnerOnly {
    private static final String DIRECTORY_MODE = "rwx------";
    private static final FileAttribute<?>[] FILE = permissions("rw-------");
    private static final FileAttribute<?>[] DIRECTORY = permissions(DIRECTORY_MODE);
    private static final FileAttribute<?>[] NONE = {};

    private OwnerOnly() {}

    /** Returns the attributes for creating a file. */
    public static FileAttribute<?>[] file(Path file) {
        return hasPermissions(file) ? FILE.clone() : NONE;
    }

    /** Returns the attributes for creating a directory. */
    public static FileAttribute<?>[] directory(Path directory) {
        return hasPermissions(directory) ? DIRECTORY.clone() : NONE;
    }

    /** Removes the group's and others' permissions from a directory that other code has created. */
    public static void close(Path directory) throws IOException {
        if (hasPermissions(directory)) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(DIRECTORY_MODE));
        }
    }

    /** Returns whether the path's file system supports POSIX permissions. */
    public static boolean hasPermissions(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static FileAttribute<?>[] permissions(String text) {
        return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))};
    }
}
