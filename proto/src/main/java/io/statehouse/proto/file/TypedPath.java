package io.statehouse.proto.file;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Expands a leading {@code ~/} in a user-supplied path. Shells expand it only at the start of a word, so not in {@code
 * --data-dir=~/data} or {@code @~/plan.json}, and nothing expands it in files or variables.
 */
public final class TypedPath {
    private static final String HOME = "~/";

    /** The value of {@code user.home} if there is none, as in a container whose /etc/passwd lacks the user. */
    private static final String NO_HOME = "?";

    private TypedPath() {}

    /**
     * Returns the expanded path. A path that exists as written is not expanded.
     *
     * @throws IllegalArgumentException if the path refers to the home directory and the user has none
     */
    public static Path of(String text) {
        Path path = Path.of(text);
        return text.startsWith(HOME) && !Files.exists(path) ? Path.of(home(text), text.substring(HOME.length())) : path;
    }

    private static String home(String text) {
        String home = String.valueOf(System.getProperty("user.home"));
        if (home.equals(NO_HOME)) {
            throw new IllegalArgumentException(
                    "'" + text + "' refers to the home directory, but this user has none; use an absolute path");
        }
        return home;
    }
}
