package io.statehouse.node.config;

import io.statehouse.raft.backup.RestorePoint;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** An offline command of {@code statehoused}. */
public sealed interface OfflineCommand {
    /** Makes an empty directory into one of a founding member that begins with a backup. */
    record Restore(
            Path backup,
            Path dataDirectory,
            String nodeId,
            RestorePoint point,
            @Nullable Path erasures) implements OfflineCommand {}

    /** Derives the state of a directory anew from its events, and compares. */
    record Rebuild(Path dataDirectory) implements OfflineCommand {}

    /** Makes a backup of what a survivor holds, its log included. */
    record Salvage(Path backup, Path dataDirectory) implements OfflineCommand {}

    /** Takes a torn record off the end of a log. */
    record RepairLog(Path dataDirectory) implements OfflineCommand {}

    /**
     * Proves the lines of an audit.
     *
     * @param chain that must be among them; null = any will do
     */
    record VerifyAudit(Path audit, @Nullable String chain) implements OfflineCommand {}
}
