package io.statehouse.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/** Changes when a file is rewritten or replaced, including through a symbolic link as in a mounted Secret. */
record FileStamp(@Nullable Object inode, FileTime modified, long size) {
    /** Returns null unless the path leads to a regular file; a pipe cannot be read again. */
    static @Nullable FileStamp of(@Nullable Path file) {
        if (file == null) {
            return null;
        }
        try {
            var found = Files.readAttributes(file, BasicFileAttributes.class);
            return found.isRegularFile()
                    ? new FileStamp(found.fileKey(), found.lastModifiedTime(), found.size())
                    : null;
        } catch (IOException e) {
            return null;
        }
    }
}
