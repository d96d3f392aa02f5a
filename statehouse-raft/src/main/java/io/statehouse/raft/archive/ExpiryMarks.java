package io.statehouse.raft.archive;

import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Records up to which commit the data of erasures has left the store. On a versioned bucket a delete only adds a delete marker, so the
 * data counts as expired only when the noncurrent versions are gone too.
 */
record ExpiryMarks(ClusterArchive archive, Catalog catalog) {
    /** Markers of the commits up to which the data of erasures has been deleted, but may remain in noncurrent versions. */
    private static final String DELETED = "deleted/";

    /** Bounds the markers in a bucket that never removes its versions. */
    private static final int DELETED_KEPT = 1_000;

    /** A store may round the times of objects and of delete markers differently. */
    private static final Duration TIME_MARGIN = Duration.ofSeconds(2);

    /** Records that expiry has deleted all objects with data of the erasures that finished up to a commit. */
    void record(CommitTs deletedThrough) throws IOException {
        boolean isVersioned = detectVersioning();
        if (!deletedThrough.isAfter(catalog.expiredThrough())) {
            return;
        }
        CommitTs through = isVersioned ? purgedThrough(deletedThrough) : deletedThrough;
        if (through.isAfter(catalog.expiredThrough())) {
            archive.writeMarker(ClusterArchive.EXPIRED, through.value());
            catalog.recordExpired(through);
            archive.deleteOldMarkers(ClusterArchive.EXPIRED, 1);
            for (long number :
                    archive.markers(DELETED).headMap(through.value(), true).keySet()) {
                archive.delete(DELETED + Mark.sortable(number));
            }
        }
    }

    private boolean detectVersioning() throws IOException {
        boolean isVersioned = archive.isVersioned();
        if (isVersioned == catalog.notices().isVersioned()) {
            return isVersioned;
        }
        if (isVersioned) {
            // These were recorded without regard to versions.
            archive.deleteOldMarkers(ClusterArchive.EXPIRED, 0);
            catalog.recordExpired(CommitTs.ZERO);
            archive.writeMarker(Notices.VERSIONED);
        } else {
            archive.delete(Notices.VERSIONED);
        }
        catalog.recordVersioned(isVersioned);
        return isVersioned;
    }

    /** Returns the last commit whose marker was written before the deletion of every object that the store still keeps. */
    private CommitTs purgedThrough(CommitTs deletedThrough) throws IOException {
        if (deletedThrough.value() > archive.lastMarker(DELETED)) {
            archive.writeMarker(DELETED, deletedThrough.value());
            archive.deleteOldMarkers(DELETED, DELETED_KEPT);
        }
        long oldest = Long.MAX_VALUE;
        for (String prefix : List.of(BaseName.PREFIX, LogName.PREFIX, Manifest.Piece.PREFIX)) {
            oldest = Math.min(oldest, archive.oldestRetainedMillis(prefix));
        }
        long through = 0;
        for (Map.Entry<Long, Long> marker : archive.markers(DELETED).entrySet()) {
            if (marker.getValue() + TIME_MARGIN.toMillis() < oldest) {
                through = marker.getKey();
            }
        }
        return new CommitTs(through);
    }
}
