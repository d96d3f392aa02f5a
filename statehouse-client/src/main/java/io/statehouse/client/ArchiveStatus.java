package io.statehouse.client;

import io.statehouse.proto.v1.ArchiveBase;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of the continuous backup. Only the leader reports {@code lag}, {@code windows} and {@code gaps}.
 *
 * @param nodeId the reporting node
 * @param reportedAt that node's clock when it responded
 * @param location the archive's URL or path, or empty if the node has no archive
 * @param encrypted whether the node encrypts what it uploads
 * @param lag the age of the oldest log entry that a restore would not reach, or zero
 * @param windows the ranges that can be restored, oldest first
 * @param gaps the number of ranges that cannot be restored, between the windows or after the last one
 * @param lastBase the newest uploaded checkpoint, or null if none is known
 * @param baseInterval the configured time between bases
 * @param lastDrill when a drill last passed, or null if none has
 * @param failure why the archive is failing now, or empty if it works
 * @param failedDrill when a drill last failed, or null if none has since the last one that passed
 * @param versioned whether the bucket keeps deleted objects as noncurrent versions
 */
public record ArchiveStatus(
        String nodeId,
        Instant reportedAt,
        String location,
        boolean encrypted,
        Duration lag,
        List<Window> windows,
        int gaps,
        @Nullable BaseSummary lastBase,
        Duration baseInterval,
        @Nullable Instant lastDrill,
        String failure,
        @Nullable Instant failedDrill,
        boolean versioned) {
    /** Copies the list of windows. */
    public ArchiveStatus {
        windows = List.copyOf(windows);
    }

    /**
     * Creates the status of an unversioned archive without a failed drill.
     *
     * @param nodeId the reporting node
     * @param reportedAt that node's clock when it responded
     * @param location the archive's URL or path
     * @param encrypted whether the node encrypts what it uploads
     * @param lag the age of the oldest log entry that a restore would not reach
     * @param windows the ranges that can be restored
     * @param gaps the number of ranges that cannot be restored
     * @param lastBase the newest uploaded checkpoint, or null
     * @param baseInterval the configured time between bases
     * @param lastDrill when a drill last passed, or null
     * @param failure why the archive is failing now, or empty
     */
    public ArchiveStatus(
            String nodeId,
            Instant reportedAt,
            String location,
            boolean encrypted,
            Duration lag,
            List<Window> windows,
            int gaps,
            @Nullable BaseSummary lastBase,
            Duration baseInterval,
            @Nullable Instant lastDrill,
            String failure) {
        this(
                nodeId,
                reportedAt,
                location,
                encrypted,
                lag,
                windows,
                gaps,
                lastBase,
                baseInterval,
                lastDrill,
                failure,
                null,
                false);
    }

    /**
     * A range in which every commit can be restored, including both ends.
     *
     * @param firstCommitTs the first commit
     * @param from the earliest time
     * @param lastCommitTs the last commit
     * @param to the latest time
     */
    public record Window(long firstCommitTs, Instant from, long lastCommitTs, Instant to) {}

    /**
     * An uploaded checkpoint.
     *
     * @param commitTs its last commit
     * @param takenAt when it was taken
     * @param bytes the size of its files
     * @param sentBytes the part of them that had to be uploaded
     */
    public record BaseSummary(long commitTs, Instant takenAt, long bytes, long sentBytes) {}

    /** {@return whether the node has an archive} */
    public boolean enabled() {
        return !location.isEmpty();
    }

    /** {@return the last commit that can be restored, or 0 if none is known} */
    public long archivedCommitTs() {
        return windows.isEmpty() ? 0 : windows.get(windows.size() - 1).lastCommitTs();
    }

    static ArchiveStatus of(io.statehouse.proto.v1.ArchiveStatus wire) {
        ArchiveBase base = wire.getLastBase();
        return new ArchiveStatus(
                wire.getNodeId(),
                Instant.ofEpochMilli(wire.getClockMs()),
                wire.getLocation(),
                wire.getEncrypted(),
                Duration.ofMillis(wire.getLagMs()),
                wire.getWindowsList().stream()
                        .map(window -> new Window(
                                window.getFirstCommitTs(),
                                Instant.ofEpochMilli(window.getFirstMs()),
                                window.getLastCommitTs(),
                                Instant.ofEpochMilli(window.getLastMs())))
                        .toList(),
                wire.getGaps(),
                wire.hasLastBase()
                        ? new BaseSummary(
                                base.getCommitTs(),
                                Instant.ofEpochMilli(base.getTakenMs()),
                                base.getBytes(),
                                base.getSentBytes())
                        : null,
                Duration.ofMillis(wire.getBaseIntervalMs()),
                wire.getLastDrillMs() == 0 ? null : Instant.ofEpochMilli(wire.getLastDrillMs()),
                wire.getFailure(),
                wire.getFailedDrillMs() == 0 ? null : Instant.ofEpochMilli(wire.getFailedDrillMs()),
                wire.getVersioned());
    }
}
