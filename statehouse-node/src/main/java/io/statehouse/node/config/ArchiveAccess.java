package io.statehouse.node.config;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.archive.ArchiveKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The location and keys of an archive, which nodes and the offline commands configure in the same way. */
public record ArchiveAccess(ArchiveLocation location, ArchiveKeys keys) {
    /** The settings that {@link #of} reads. */
    static final List<Setting> SETTINGS =
            List.of(Setting.ARCHIVE_S3_ENDPOINT, Setting.ARCHIVE_S3_REGION, Setting.ARCHIVE_KEY_FILE);

    /**
     * Validates the URL and reads the key file, without contacting the archive.
     *
     * @param source the setting or argument that holds the URL, for error messages
     */
    static ArchiveAccess of(String source, String url, Settings settings) {
        return new ArchiveAccess(ArchiveLocation.parse(source, url, settings), readKeys(settings));
    }

    private static ArchiveKeys readKeys(Settings settings) {
        if (settings.text(Setting.ARCHIVE_KEY_FILE).isEmpty()) {
            return ArchiveKeys.NONE;
        }
        Path file = settings.path(Setting.ARCHIVE_KEY_FILE);
        try {
            return ArchiveKeys.read(file);
        } catch (IOException e) {
            throw new ConfigException(
                    "cannot use " + settings.name(Setting.ARCHIVE_KEY_FILE) + " " + file + ": " + FileProblem.of(e));
        }
    }
}
