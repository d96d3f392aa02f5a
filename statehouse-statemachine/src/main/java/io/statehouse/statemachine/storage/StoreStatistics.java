package io.statehouse.statemachine.storage;

/**
 * The metrics of a store.
 *
 * @param rowsEstimate estimated number of rows in all tables
 * @param fileBytes size of the SST files, including those that readers or a backup still hold
 * @param liveBytes estimated size of the live data; far below {@code fileBytes} if there is much space to reclaim
 * @param memtableBytes size of the memtables
 * @param cacheBytes block cache usage
 * @param readerBytes memory of SST readers, excluding the block cache
 * @param levelZeroFiles flushed files that are not compacted yet; reads check each of them
 * @param compactionBytesPending estimated bytes to rewrite; writes are throttled when this is too high
 * @param compactionsRunning number of running compactions
 * @param flushesRunning number of running flushes
 * @param isWriteStopped whether writes are stalled because flushes or compactions are behind
 * @param delayedWriteBytesPerSecond the rate to which writes are throttled for the same reason; 0 = not throttled
 * @param snapshotsOpen number of open snapshots; the rows that they see cannot be reclaimed
 * @param files number of live SST files
 * @param compactionRoomBytes free disk space that compaction may need at once, because it writes its output before it
 *     deletes its input
 */
public record StoreStatistics(
        long rowsEstimate,
        long fileBytes,
        long liveBytes,
        long memtableBytes,
        long cacheBytes,
        long readerBytes,
        long levelZeroFiles,
        long compactionBytesPending,
        long compactionsRunning,
        long flushesRunning,
        boolean isWriteStopped,
        long delayedWriteBytesPerSecond,
        long snapshotsOpen,
        long files,
        long compactionRoomBytes) {
    /** The value for a store that has no metrics. */
    public static final StoreStatistics NONE = new StoreStatistics(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, false, 0, 0, 0, 0);

    /** Returns whether writes are stalled or throttled. This ends once flushes and compactions catch up. */
    public boolean isWriteStalled() {
        return isWriteStopped || delayedWriteBytesPerSecond > 0;
    }
}
