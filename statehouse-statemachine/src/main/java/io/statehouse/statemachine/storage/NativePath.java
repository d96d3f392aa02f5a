package io.statehouse.statemachine.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Converts a path to the string that RocksDB's Java binding needs.
 *
 * <p>The binding encodes paths in JNI's modified UTF-8, which differs from UTF-8 for characters above U+FFFF, such as
 * emoji. A directory with such a name is reached through a symbolic link in a private temporary directory.
 */
final class NativePath {
    /** Links by their target; guarded by the class. */
    private static final Map<Path, Path> LINKS = new HashMap<>();

    private NativePath() {}

    static String of(Path path) {
        if (!hasSurrogates(path)) {
            return path.toString();
        }
        Path absolute = path.toAbsolutePath();
        int names = absolute.getNameCount();
        while (!hasSurrogates(absolute.getName(names - 1))) {
            names--;
        }
        Path target = Objects.requireNonNull(absolute.getRoot()).resolve(absolute.subpath(0, names));
        return linkTo(target).resolve(target.relativize(absolute)).toString();
    }

    private static boolean hasSurrogates(Path path) {
        return path.toString().chars().anyMatch(unit -> Character.isSurrogate((char) unit));
    }

    private static synchronized Path linkTo(Path target) {
        return LINKS.computeIfAbsent(target, NativePath::createLink);
    }

    private static Path createLink(Path target) {
        try {
            Path directory = Files.createTempDirectory("statehouse-link-");
            directory.toFile().deleteOnExit();
            Path link = Files.createSymbolicLink(directory.resolve("data"), target);
            link.toFile().deleteOnExit();
            return link;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
