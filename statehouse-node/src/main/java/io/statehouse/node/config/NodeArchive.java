package io.statehouse.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's validated {@code archive.*} settings. */
public record NodeArchive(ArchiveAccess access, Duration interval, Duration baseInterval, Duration keep) {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration BASE_INTERVAL_MIN = Duration.ofSeconds(1);

    /** Returns null if {@code archive.url} is not set. */
    static @Nullable NodeArchive from(Settings settings) {
        Duration interval = settings.duration(Setting.ARCHIVE_INTERVAL, INTERVAL_MIN);
        Duration baseInterval = baseInterval(settings);
        Duration keep = settings.duration(Setting.ARCHIVE_KEEP, Duration.ZERO);
        String url = settings.text(Setting.ARCHIVE_URL);
        if (url.isEmpty()) {
            return null;
        }
        String source = settings.name(Setting.ARCHIVE_URL);
        if (settings.isOn(Setting.USE_MEMORY)) {
            throw new ConfigException(source + " requires a data directory, but use.memory is on");
        }
        ArchiveAccess access = ArchiveAccess.of(source, url, settings);
        Path data = settings.directory(Setting.DATA_DIR).toAbsolutePath().normalize();
        if (access.location() instanceof ArchiveLocation.Directory(Path path) && path.startsWith(data)) {
            throw new ConfigException(source + " is inside the data directory " + data
                    + ", so it would be lost with it; use a bucket or another volume");
        }
        return new NodeArchive(access, interval, baseInterval, keep);
    }

    static Duration baseInterval(Settings settings) {
        return settings.duration(Setting.ARCHIVE_BASE_INTERVAL, BASE_INTERVAL_MIN);
    }

    /** Warns if the archive is configured but off, which an unset variable can cause. */
    static List<String> warnings(Settings settings) {
        if (!settings.text(Setting.ARCHIVE_URL).isEmpty()) {
            return List.of();
        }
        return ArchiveAccess.SETTINGS.stream()
                .filter(setting -> !settings.text(setting).isEmpty())
                .map(setting -> settings.name(setting) + " is set, but archive.url is not; nothing is archived")
                .toList();
    }
}
