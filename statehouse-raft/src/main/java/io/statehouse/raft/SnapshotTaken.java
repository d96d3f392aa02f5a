package io.statehouse.raft;

import io.statehouse.statemachine.CommitTs;

/**
 * The result of a requested snapshot.
 *
 * @param commitTs the last commit that crash recovery can restore without the Raft log
 * @param entriesPurged log entries purged since the request
 * @param entriesKept log entries retained for lagging followers
 */
public record SnapshotTaken(CommitTs commitTs, long entriesPurged, long entriesKept) {}
