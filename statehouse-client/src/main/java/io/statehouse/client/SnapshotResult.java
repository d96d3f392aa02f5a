package io.statehouse.client;

/**
 * The result of {@link AdminClient#takeSnapshot}.
 *
 * @param nodeId the node that took the snapshot
 * @param commitTs the last commit that the node can recover after a crash without the Raft log
 * @param logEntriesPurged the number of log entries removed
 * @param logEntriesKept the number of log entries that remain for lagging members
 */
public record SnapshotResult(String nodeId, long commitTs, long logEntriesPurged, long logEntriesKept) {}
