package io.statehouse.raft;

import io.statehouse.statemachine.CommitTs;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's view of the archive. Times are in milliseconds since the epoch, and 0 means never or unknown.
 *
 * @param location the archive's URL or path
 * @param isLeader only the leader uploads, and only it reports {@code lag}, {@code windows} and {@code gaps}
 * @param lag the time since a restore last reached every applied entry, or since this member started; zero if it does now
 * @param windows the ranges that can be restored, oldest first
 * @param gaps the number of ranges that cannot be restored, between the windows or after the last one
 * @param lastBase null until a base is known
 * @param lastDrillMillis when a drill last passed
 * @param failedDrillMillis when a drill last failed, unless one has passed since
 * @param isVersioned whether the store keeps deleted objects as noncurrent versions
 * @param erasures how far the archive reflects erasures
 * @param failure why uploading, listing or expiry is failing now, or the damage that is being repaired; otherwise null
 * @param failures failed attempts since this member started
 * @param sentBytes bytes uploaded since this member started
 */
public record ArchiveStatus(
        String location,
        boolean isEncrypted,
        boolean isLeader,
        Duration lag,
        List<Window> windows,
        int gaps,
        @Nullable BaseSummary lastBase,
        long lastDrillMillis,
        long failedDrillMillis,
        boolean isVersioned,
        ErasureMarks erasures,
        @Nullable String failure,
        long failures,
        long sentBytes) {
    public ArchiveStatus {
        windows = List.copyOf(windows);
    }

    /** Returns the last commit that can be restored, or 0 if none is known. */
    public CommitTs archived() {
        return windows.isEmpty() ? CommitTs.ZERO : windows.getLast().last();
    }

    /** A range in which every commit and every time can be restored, including both ends. */
    public record Window(CommitTs first, long firstMillis, CommitTs last, long lastMillis) {}

    /**
     * An uploaded checkpoint.
     *
     * @param bytes the size of its files
     * @param sentBytes the part of them that had to be uploaded
     */
    public record BaseSummary(CommitTs at, long wallMillis, long bytes, long sentBytes) {}

    /**
     * Two commits, to compare with the commit at which an erasure finished. A follower's may be a minute old.
     *
     * @param recordedThrough every restore applies the erasures that finished up to this commit
     * @param expiredThrough the archive no longer holds data of the erasures that finished up to this commit
     */
    public record ErasureMarks(CommitTs recordedThrough, CommitTs expiredThrough) {}
}
