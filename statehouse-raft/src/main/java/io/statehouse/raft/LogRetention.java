package io.statehouse.raft;

/**
 * How much of the Raft log is kept for lagging followers. A follower that is further behind gets a snapshot.
 *
 * @param segmentBytes the log is purged in whole files of about this size
 * @param purgeBytes the size at which the log is purged
 * @param purgeEntries the number of entries at which the log is purged
 * @param entriesKept entries that a purge leaves, unless they exceed {@link #bytesKept}
 * @param reserveBytes free disk space that the log must not take for the sake of a follower
 */
public record LogRetention(int segmentBytes, long purgeBytes, long purgeEntries, long entriesKept, long reserveBytes) {
    public static final LogRetention DEFAULT = new LogRetention(64 << 20, 256L << 20, 100_000, 1_000);

    private static final int KEPT_SHARE = 8;

    public LogRetention {
        if (segmentBytes < 1 || purgeBytes < 1 || purgeEntries < 1 || entriesKept < 1) {
            throw new IllegalArgumentException("log retention values must be at least 1: " + segmentBytes + ", "
                    + purgeBytes + ", " + purgeEntries + ", " + entriesKept);
        }
    }

    /** Creates a retention without a disk reserve. */
    public LogRetention(int segmentBytes, long purgeBytes, long purgeEntries, long entriesKept) {
        this(segmentBytes, purgeBytes, purgeEntries, entriesKept, 0);
    }

    /** Returns the size of the entries that a purge leaves when they are large. */
    public long bytesKept() {
        return purgeBytes / KEPT_SHARE;
    }
}
