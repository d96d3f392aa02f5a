package io.statehouse.proto.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/**
 * Describes a file error in words. Java's file exceptions convey the cause only by their class, and their message is
 * just the path.
 */
public final class FileProblem {
    /** The value of {@code user.name} for a user without a name. */
    private static final String NO_NAME = "?";

    private FileProblem() {}

    public static String of(Exception failure) {
        if (failure instanceof AccessDeniedException denied) {
            return "the user " + user() + " has no permission for " + denied.getFile()
                    + "; chown or chmod it, or a directory above it";
        }
        if (failure instanceof NoSuchFileException missing) {
            return missing.getFile() + " does not exist";
        }
        if (failure instanceof NotDirectoryException file) {
            return file.getFile() + " is not a directory";
        }
        if (failure instanceof FileAlreadyExistsException other) {
            return other.getFile() + " already exists with a different file type";
        }
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }

    /** Returns the name of the process's user, or the numeric id in a container whose /etc/passwd lacks the user. */
    public static String user() {
        String name = String.valueOf(System.getProperty("user.name"));
        if (!name.equals(NO_NAME)) {
            return name;
        }
        try {
            return Files.getOwner(Path.of("/proc/self")).getName();
        } catch (IOException | UnsupportedOperationException e) {
            return name;
        }
    }
}
