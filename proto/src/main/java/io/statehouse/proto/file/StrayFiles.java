package io.statehouse.proto.file;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/**
 * Recognizes the files that file systems, file managers and version control leave in a directory.
 *
 * <p>Other hidden files, such as {@code .git} and {@code .env}, are not stray: they mark a project or a home directory.
 */
public final class StrayFiles {
    /** In lower case. */
    private static final Set<String> NAMES = Set.of(
            "lost+found",
            ".snapshot",
            ".snapshots",
            ".zfs",
            ".gitkeep",
            ".gitignore",
            ".gitattributes",
            ".hgkeep",
            ".hgignore",
            ".dockerignore",
            ".npmignore",
            ".keep",
            ".keepme",
            ".empty",
            ".placeholder",
            ".ds_store",
            ".localized",
            ".fseventsd",
            ".spotlight-v100",
            ".temporaryitems",
            ".trash",
            ".trashes",
            ".directory",
            "icon\r",
            "@eadir",
            "thumbs.db",
            "desktop.ini",
            "$recycle.bin",
            "system volume information");

    private StrayFiles() {}

    /** Returns whether the path has a well-known name or is an empty hidden file, which can only be a placeholder. */
    public static boolean isStray(Path path) {
        String name = String.valueOf(path.getFileName()).toLowerCase(Locale.ROOT);
        return NAMES.contains(name)
                || name.startsWith("._")
                || name.startsWith(".trash-")
                || (name.startsWith(".") && isEmptyFile(path));
    }

    private static boolean isEmptyFile(Path path) {
        return path.toFile().isFile() && path.toFile().length() == 0;
    }
}
