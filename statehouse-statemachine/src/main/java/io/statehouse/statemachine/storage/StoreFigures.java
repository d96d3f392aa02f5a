package io.statehouse.statemachine.storage;

/**
 * What a store can say of itself.
 *
 * @param rowsEstimate estimated number of rows in all tables
 * @param fileBytes of SST files, including those that readers or a backup still hold
 * @param liveBytes of live data, estimated; far below {@code fileBytes} there is much to clean up
 * @param memtableBytes in memtables
 * @param cacheBytes in the block cache
 * @param readerBytes memory of SST readers, excluding the block cache
 * @param levelZeroFiles files that flushes made and no compaction has merged; reads look into each of them
 * @param compactionBytesPending to be rewritten, estimated; writes are slowed when there is too much
 * @param compactionsRunning at the moment
 * @param flushesRunning at the moment
 * @param isWriteStopped whether writes wait because flushes or compactions do not keep up
 * @param delayedWriteBytesPerSecond to which writes are slowed for the same reason; 0 = they are not
 * @param snapshotsOpen that readers hold; what they see cannot be cleaned up
 * @param files number of live SST files
 * @param compactionRoomBytes free disk space that compaction may need at once, because it writes its output before it deletes
 *     its input
 */
public record StoreFigures(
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
    /** Of a store that has nothing to say. */
    public static final StoreFigures NONE = new StoreFigures(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, false, 0, 0, 0, 0);

    /** Whether a write takes as long as flushes and compactions let it: it ends by itself. */
    public boolean isHoldingWrites() {
        return isWriteStopped || delayedWriteBytesPerSecond > 0;
    }
}
