package io.statehouse.client;

import java.nio.file.Path;
import java.time.Instant;

/**
 * A backup that has been completely written, verified and fsynced.
 *
 * @param directory the directory that contains it
 * @param clusterId the ID of the source cluster
 * @param nodeId the ID of the source node
 * @param commitTs the last commit included, or 0 if the store had none
 * @param committedAt the wall-clock time of the commit, with millisecond precision
 * @param chainHash the hexadecimal hash of all events up to that commit, as {@link AdminClient#verify} reports it
 * @param digest the hexadecimal hash of all versions up to that commit, as {@link AdminClient#verify} reports it
 * @param files the number of state files
 * @param bytes the total size of those files
 */
public record Backup(
        Path directory,
        String clusterId,
        String nodeId,
        long commitTs,
        Instant committedAt,
        String chainHash,
        String digest,
        int files,
        long bytes) {}
