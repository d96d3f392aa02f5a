package io.statehouse.proto.file;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A path as a person names it. Shells replace {@code ~} only where a word begins: neither in {@code --data-dir=~/data} nor in
 * {@code @~/plan.json}, and in files and variables nobody does.
 */
public final class TypedPath {
    private static final String HOME = "~/";

    /** What Java answers where the user has no home directory: in a container whose /etc/passwd lacks the user id. */
    private static final String NO_HOME = "?";

    private TypedPath() {}

    /**
     * The path; one that exists as it is written stays as it is.
     *
     * @throws IllegalArgumentException if it begins with the home directory of a user who has none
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
