package io.statehouse.node.audit;

import java.nio.file.Path;
import java.util.Locale;

/**
 * The directory of the audit log and its size limits.
 *
 * @param directory used only for the audit log
 * @param node the id of the audited node
 * @param fileBytesMax size at which a file is rotated
 * @param filesMax files retained per stream; beyond that, the oldest is deleted
 */
public record AuditPlace(Path directory, String node, long fileBytesMax, int filesMax) {
    /** The name of the directory in a node's data directory. */
    public static final String DIRECTORY = "audit";

    /** Returns the path of the stream's file whose first line has this number. */
    Path file(AuditStream stream, long first) {
        // Locale.ROOT, because some locales use non-ASCII digits.
        return directory.resolve(String.format(Locale.ROOT, "%s-%018d.log", stream.diskName(), first));
    }
}
