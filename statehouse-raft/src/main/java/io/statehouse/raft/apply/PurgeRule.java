package io.statehouse.raft.apply;

import io.statehouse.raft.LogRetention;
import io.statehouse.raft.disk.LogSegments;

/**
 * Decides when and how far the Raft log is purged, based on its size on disk.
 *
 * <p>The log is retained for a lagging follower as long as disk and heap allow. Otherwise a follower that copies the
 * state would find the entries after its copy purged, and would have to copy again.
 */
final class PurgeRule {
    /** The result when no segment can be purged. */
    static final long NOTHING = -1;

    /** However small the state is, the log may be retained up to this multiple of the purge threshold. */
    private static final int TIMES_HELD = 8;

    /** Heap that Ratis uses for each log entry, and allocates again at startup. */
    private static final long HEAP_BYTES_PER_ENTRY = 150;

    /** A retained log may use the heap size divided by this number. */
    private static final long HEAP_PARTS = 8;

    private final LogRetention retention;

    /** The resources of this member that limit the log. */
    record Room(long freeBytes, long heapBytes, long stateBytes) {}

    PurgeRule(LogRetention retention) {
        this.retention = retention;
    }

    /** Returns whether the log has reached the purge threshold, or the disk is nearly full. */
    boolean isDue(LogSegments log, long freeBytes) {
        return log.entries() >= retention.purgeEntries() || log.bytes() >= retention.purgeBytes() || isTight(freeBytes);
    }

    /**
     * Returns the last index of the newest segment that can be purged, or {@link #NOTHING}.
     *
     * @param durable the last entry in the flushed state
     * @param held the oldest entry that followers need, or {@link Long#MAX_VALUE}
     */
    long purgeIndex(LogSegments log, long durable, long held, Room room) {
        return purgeIndex(log, durable, held, Long.MAX_VALUE, room);
    }

    /**
     * Like {@link #purgeIndex(LogSegments, long, long, Room)}, for a member with an archive. A log that has grown too large drops the
     * archive's entries first, so that a failing archive does not cost a follower its entries.
     *
     * @param archiveHeld the oldest entry that the archive needs, or {@link Long#MAX_VALUE}
     */
    long purgeIndex(LogSegments log, long durable, long held, long archiveHeld, Room room) {
        if (canHold(log, room)) {
            return lastSegmentThrough(log, Math.min(durable, Math.min(held, archiveHeld) - 1));
        }
        long index = archiveHeld < held ? lastSegmentThrough(log, Math.min(durable, held - 1)) : NOTHING;
        return index == NOTHING ? lastSegmentThrough(log, durable) : index;
    }

    private long lastSegmentThrough(LogSegments log, long limit) {
        long bytesLeft = log.bytes();
        long index = NOTHING;
        for (LogSegments.Segment segment : log.files()) {
            bytesLeft -= segment.bytes();
            long entriesLeft = log.lastIndex() - segment.last();
            boolean leavesEnough =
                    entriesLeft >= retention.entriesKept() || (entriesLeft > 0 && bytesLeft >= retention.bytesKept());
            if (segment.last() > limit || !leavesEnough) {
                break;
            }
            index = segment.last();
        }
        return index;
    }

    /** Returns the last entry of the last segment that starts at or before an index, or {@link #NOTHING} if there is none. */
    static long endOfSegmentsThrough(LogSegments log, long index) {
        return log.files().stream()
                .filter(segment -> segment.first() <= index)
                .mapToLong(LogSegments.Segment::last)
                .max()
                .orElse(NOTHING);
    }

    /**
     * Returns whether the log can be retained for followers. It may use at most half of the free space. Beyond twice
     * the size of the state, a snapshot is faster than the log, and a stalled follower must not retain it forever.
     */
    private boolean canHold(LogSegments log, Room room) {
        return !isTight(room.freeBytes())
                && log.bytes() <= room.freeBytes() - retention.reserveBytes()
                && log.bytes() / 2 <= Math.max(TIMES_HELD / 2 * retention.purgeBytes(), room.stateBytes())
                && log.entries() < room.heapBytes() / HEAP_PARTS / HEAP_BYTES_PER_ENTRY;
    }

    private boolean isTight(long freeBytes) {
        return freeBytes - retention.reserveBytes() < 2 * retention.purgeBytes();
    }
}
