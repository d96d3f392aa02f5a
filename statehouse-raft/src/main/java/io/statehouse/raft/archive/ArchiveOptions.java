package io.statehouse.raft.archive;

import java.time.Duration;

/**
 * The archive settings of a member.
 *
 * @param store closed when the member stops
 * @param interval the time between uploads of the log
 * @param baseInterval the time between bases
 * @param baseCommits the number of commits after which a base is taken early
 * @param keep how far back a restore must be possible
 * @param cleanupWait how long the disk cleanup after an erasure waits for the log's upload. It then purges entries that
 *     are not archived, which leaves a gap
 * @param takeoverWait how long a new leader waits for a response from a writer that has not released the archive
 */
public record ArchiveOptions(
        ObjectStore store,
        ArchiveKeys keys,
        Duration interval,
        Duration baseInterval,
        long baseCommits,
        Duration keep,
        Duration cleanupWait,
        Duration takeoverWait) {
    public static final Duration INTERVAL = Duration.ofSeconds(2);
    public static final Duration BASE_INTERVAL = Duration.ofHours(6);
    public static final long BASE_COMMITS = 5_000_000;
    public static final Duration KEEP = Duration.ofDays(7);
    public static final Duration CLEANUP_WAIT = Duration.ofMinutes(10);
    public static final Duration TAKEOVER_WAIT = Duration.ofSeconds(10);

    public ArchiveOptions {
        if (interval.toMillis() < 1 || baseInterval.toMillis() < 1 || baseCommits < 1 || keep.isNegative()) {
            throw new IllegalArgumentException("the archive's intervals must be positive: " + interval + ", "
                    + baseInterval + ", " + baseCommits + " commits, keep " + keep);
        }
    }

    /** Creates options with the defaults for those values that have no setting. */
    public ArchiveOptions(
            ObjectStore store, ArchiveKeys keys, Duration interval, Duration baseInterval, Duration keep) {
        this(store, keys, interval, baseInterval, BASE_COMMITS, keep, CLEANUP_WAIT, TAKEOVER_WAIT);
    }
}
