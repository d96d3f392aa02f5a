package io.statehouse.raft.archive;

import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Deletes the objects that no restore within the retention period needs.
 *
 * <p>Manifests go first, then the log, then the pieces, so an interrupted run never leaves a base without its parts.
 */
final class Expiry {
    private static final int BASES_MIN = 2;
    private static final int DRILLS_KEPT = 30;
    private static final int WRITERS_KEPT = 16;

    /** A piece without a manifest may belong to a base that another member is still uploading. */
    private static final Duration PIECE_GRACE = Duration.ofDays(1);

    private final ClusterArchive archive;
    private final Catalog catalog;
    private final Duration keep;
    private final BooleanSupplier isLeading;

    Expiry(ClusterArchive archive, Catalog catalog, Duration keep, BooleanSupplier isLeading) {
        this.archive = archive;
        this.catalog = catalog;
        this.keep = keep;
        this.isLeading = isLeading;
    }

    void run() throws IOException {
        NavigableMap<BaseName, Long> bases = archive.baseTimes();
        if (bases.isEmpty()) {
            return;
        }
        BaseName oldest = oldestKept(bases);
        for (BaseName base : bases.headMap(oldest).keySet()) {
            delete(base.toString());
            catalog.remove(base);
        }
        deleteLogThrough(oldest.index());
        NavigableMap<BaseName, Long> kept = bases.tailMap(oldest, true);
        Set<String> used = new HashSet<>();
        long cleanThrough = Long.MAX_VALUE;
        for (BaseName base : kept.keySet()) {
            Manifest manifest = manifestOf(base);
            manifest.pieces().forEach(piece -> used.add(piece.name()));
            cleanThrough = Math.min(cleanThrough, manifest.cleanThrough().value());
        }
        deletePieces(
                used, Math.max(kept.firstEntry().getValue(), kept.lastEntry().getValue() - PIECE_GRACE.toMillis()));
        // Every remaining object was written from disks that were clean through this commit: the members had purged the
        // erasures' log entries before the oldest base was taken, and unused pieces from before that base are gone.
        new ExpiryMarks(archive, catalog).record(new CommitTs(cleanThrough));
        archive.deleteOldMarkers(ClusterArchive.DRILLS, DRILLS_KEPT);
        archive.deleteOldMarkers(Notices.FAILED_DRILLS, 1);
        archive.deleteOldMarkers(WriterRecord.PREFIX, WRITERS_KEPT);
    }

    /** An incomplete base does not replace an older one, but is kept as long as any other, because its pieces may be put back. */
    private BaseName oldestKept(NavigableMap<BaseName, Long> bases) {
        NavigableMap<BaseName, Long> complete = new TreeMap<>(bases);
        complete.keySet().removeIf(catalog::isIncomplete);
        BaseName oldest = oldestKept(bases, keep);
        return complete.isEmpty() ? oldest : Collections.min(List.of(oldest, oldestKept(complete, keep)));
    }

    /**
     * Returns the newest base that is older than the retention period. Ages are relative to the newest base, and must be reached on both
     * the cluster's clock and the store's, so that a jump of one of them expires nothing.
     *
     * @param bases with the times at which the store received them
     */
    static BaseName oldestKept(NavigableMap<BaseName, Long> bases, Duration keep) {
        var newest = bases.lastEntry();
        return bases.descendingMap().entrySet().stream()
                .skip(BASES_MIN - 1)
                .filter(base -> newest.getKey().mark().wallMillis()
                                        - base.getKey().mark().wallMillis()
                                >= keep.toMillis()
                        && newest.getValue() - base.getValue() >= keep.toMillis())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(bases.firstKey());
    }

    private Manifest manifestOf(BaseName base) throws IOException {
        try {
            return archive.manifest(base);
        } catch (BadObjectException e) {
            throw new IOException(e.getMessage() + "; no pieces expire until it can be read or is deleted", e);
        }
    }

    private void deleteLogThrough(long index) throws IOException {
        archive.forEach(LogName.PREFIX, "", object -> {
            LogName name = LogName.parse(object.name());
            if (name != null && name.last() <= index) {
                delete(object.name());
            }
            return name == null || name.last() <= index;
        });
    }

    private void deletePieces(Set<String> used, long writtenUpToMillis) throws IOException {
        archive.forEach(Manifest.Piece.PREFIX, "", object -> {
            if (Manifest.Piece.isName(object.name())
                    && !used.contains(object.name())
                    && object.modifiedMillis() <= writtenUpToMillis) {
                delete(object.name());
            }
            return true;
        });
    }

    private void delete(String name) throws IOException {
        if (!isLeading.getAsBoolean()) {
            throw new IOException("expiry stopped, because this member is no longer the leader");
        }
        archive.delete(name);
    }
}
