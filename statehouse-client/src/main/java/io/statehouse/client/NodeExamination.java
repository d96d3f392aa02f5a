package io.statehouse.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The diagnostics of one node, returned by {@link AdminClient#examine}.
 *
 * @param status the cluster's status as seen by the node
 * @param notReadyReason why the node cannot serve requests, or empty if it is ready
 * @param clockMillis the node's clock when it responded, in epoch milliseconds
 * @param ownClockMillis the local clock at the midpoint of the call, in epoch milliseconds
 * @param callTime the round-trip time; the clock comparison is accurate to half of it
 * @param diskFreeBytes the free space on the data volume, or 0 for an in-memory node
 * @param diskTotalBytes the size of the data volume, or 0 for an in-memory node
 * @param diskReserveBytes the free space below which the node accepts only deletes
 * @param settings the value of each setting by name, with secrets masked
 * @param certificateEndsMillis the expiry of each certificate in epoch milliseconds, keyed by the setting that names
 *     its file; 0 if the file is no longer readable
 * @param diskCompactionRoomBytes the free space that compaction may need at once, or 0 from a node of an earlier
 *     release
 * @param uncleanErasure the number of the earliest finished erasure that some member has not removed from its disk, or 0
 * @param uncleanErasureAge how long ago that erasure finished
 * @param archive the node's own view of the continuous backup, or null from a node of an earlier release
 * @param diskOutlook the size and growth of the store, or null from a node of an earlier release
 */
public record NodeExamination(
        ClusterStatus status,
        String notReadyReason,
        long clockMillis,
        long ownClockMillis,
        Duration callTime,
        long diskFreeBytes,
        long diskTotalBytes,
        long diskReserveBytes,
        Map<String, String> settings,
        Map<String, Long> certificateEndsMillis,
        long diskCompactionRoomBytes,
        long uncleanErasure,
        Duration uncleanErasureAge,
        @Nullable ArchiveStatus archive,
        @Nullable DiskOutlook diskOutlook) {
    /** Creates an instance with immutable copies of the given collections. */
    public NodeExamination {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        certificateEndsMillis = Collections.unmodifiableMap(new TreeMap<>(certificateEndsMillis));
    }

    /**
     * Creates an instance without a disk outlook.
     *
     * @param status the cluster's status as seen by the node
     * @param notReadyReason why the node cannot serve requests, or empty if it is ready
     * @param clockMillis the node's clock when it responded, in epoch milliseconds
     * @param ownClockMillis the local clock at the midpoint of the call, in epoch milliseconds
     * @param callTime the round-trip time; the clock comparison is accurate to half of it
     * @param diskFreeBytes the free space on the data volume, or 0 for an in-memory node
     * @param diskTotalBytes the size of the data volume, or 0 for an in-memory node
     * @param diskReserveBytes the free space below which the node accepts only deletes
     * @param settings the value of each setting by name, with secrets masked
     * @param certificateEndsMillis the expiry of each certificate in epoch milliseconds, keyed by the setting that names
     *     its file; 0 if the file is no longer readable
     * @param diskCompactionRoomBytes the free space that compaction may need at once, or 0 from a node of an earlier
     *     release
     * @param uncleanErasure the number of the earliest finished erasure that some member has not removed from its disk, or 0
     * @param uncleanErasureAge how long ago that erasure finished
     * @param archive the node's own view of the continuous backup, or null from a node of an earlier release
     */
    public NodeExamination(
            ClusterStatus status,
            String notReadyReason,
            long clockMillis,
            long ownClockMillis,
            Duration callTime,
            long diskFreeBytes,
            long diskTotalBytes,
            long diskReserveBytes,
            Map<String, String> settings,
            Map<String, Long> certificateEndsMillis,
            long diskCompactionRoomBytes,
            long uncleanErasure,
            Duration uncleanErasureAge,
            @Nullable ArchiveStatus archive) {
        this(
                status,
                notReadyReason,
                clockMillis,
                ownClockMillis,
                callTime,
                diskFreeBytes,
                diskTotalBytes,
                diskReserveBytes,
                settings,
                certificateEndsMillis,
                diskCompactionRoomBytes,
                uncleanErasure,
                uncleanErasureAge,
                archive,
                null);
    }

    /**
     * Creates an instance whose {@code diskCompactionRoomBytes} and {@code uncleanErasure} are 0, without an archive status.
     *
     * @param status the cluster's status as seen by the node
     * @param notReadyReason why the node cannot serve requests, or empty if it is ready
     * @param clockMillis the node's clock when it responded, in epoch milliseconds
     * @param ownClockMillis the local clock at the midpoint of the call, in epoch milliseconds
     * @param callTime the round-trip time; the clock comparison is accurate to half of it
     * @param diskFreeBytes the free space on the data volume, or 0 for an in-memory node
     * @param diskTotalBytes the size of the data volume, or 0 for an in-memory node
     * @param diskReserveBytes the free space below which the node accepts only deletes
     * @param settings the value of each setting by name, with secrets masked
     * @param certificateEndsMillis the expiry of each certificate in epoch milliseconds, keyed by the setting that
     *     names its file; 0 if the file is no longer readable
     */
    public NodeExamination(
            ClusterStatus status,
            String notReadyReason,
            long clockMillis,
            long ownClockMillis,
            Duration callTime,
            long diskFreeBytes,
            long diskTotalBytes,
            long diskReserveBytes,
            Map<String, String> settings,
            Map<String, Long> certificateEndsMillis) {
        this(
                status,
                notReadyReason,
                clockMillis,
                ownClockMillis,
                callTime,
                diskFreeBytes,
                diskTotalBytes,
                diskReserveBytes,
                settings,
                certificateEndsMillis,
                0,
                0,
                Duration.ZERO,
                null);
    }

    /**
     * {@return how far the node's clock is ahead of the local clock, or a negative duration if it is behind} The error
     * is at most half of {@link #callTime()}.
     */
    public Duration clockAhead() {
        return Duration.ofMillis(clockMillis - ownClockMillis);
    }
}
