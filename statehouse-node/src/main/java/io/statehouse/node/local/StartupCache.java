package io.statehouse.node.local;

import io.statehouse.proto.file.OwnerOnly;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the background build of the JVM's AOT cache, which halves the startup time of later nodes.
 *
 * <p>The {@code statehoused} script decides where the cache belongs, and sets the two system properties if it is missing.
 */
public final class StartupCache {
    private static final Logger LOG = LoggerFactory.getLogger(StartupCache.class);
    private static final String FILE_PROPERTY = "statehouse.cache.file";
    private static final String BUILDER_PROPERTY = "statehouse.cache.builder";

    /** A build that failed or was killed leaves its marker, and is retried after this time. */
    private static final Duration RETRY_AFTER = Duration.ofMinutes(10);

    /** Every installation has its own cache, of about 70 MB. The script touches a cache when it uses it. */
    private static final int FILES_KEPT = 4;

    private StartupCache() {}

    /** Does nothing if the cache exists or is being built. A failure is only logged, since nodes work without it. */
    public static void buildIfMissing(Instant now) {
        String file = System.getProperty(FILE_PROPERTY);
        String builder = System.getProperty(BUILDER_PROPERTY);
        if (file == null || builder == null) {
            return;
        }
        try {
            if (claim(Path.of(file), now)) {
                Process _ = new ProcessBuilder(builder, "--local", file)
                        .redirectInput(new File("/dev/null"))
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
            }
        } catch (IOException e) {
            LOG.warn("cannot build the startup cache {}: {}", file, e.toString());
        }
    }

    /** Returns whether this process is the one to build the cache, and then deletes the least recently used ones. */
    static boolean claim(Path file, Instant now) throws IOException {
        Path directory = file.resolveSibling("");
        Files.createDirectories(directory, OwnerOnly.directory(directory));
        Path marker = file.resolveSibling(file.getFileName() + ".building");
        if (Files.exists(marker)
                && Files.getLastModifiedTime(marker).toInstant().isBefore(now.minus(RETRY_AFTER))) {
            Files.deleteIfExists(marker);
        }
        if (Files.exists(file)) {
            return false;
        }
        try {
            Files.createFile(marker);
        } catch (FileAlreadyExistsException e) {
            return false;
        }
        for (Path old : leastRecentlyUsed(directory)) {
            Files.deleteIfExists(old);
        }
        return true;
    }

    private static List<Path> leastRecentlyUsed(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".aot"))
                    .sorted(Comparator.comparingLong(
                                    (Path file) -> file.toFile().lastModified())
                            .reversed())
                    .skip(FILES_KEPT - 1)
                    .toList();
        }
    }
}
