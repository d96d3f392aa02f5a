package io.statehouse.raft.archive;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the pieces of all bases and the log after the newest base still exist, and updates the catalog. It compares names and
 * sizes; only a drill reads the contents. Not thread-safe.
 */
final class ExistenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ExistenceCheck.class);

    private final ClusterArchive archive;
    private final Catalog catalog;

    /** The sizes of the pieces at the last check. While none disappears, a base that was complete needs no second look. */
    private Map<String, Long> pieces = Map.of();

    private Set<BaseName> complete = Set.of();

    ExistenceCheck(ClusterArchive archive, Catalog catalog) {
        this.archive = archive;
        this.catalog = catalog;
    }

    void run() throws IOException {
        catalog.refreshBases();
        catalog.confirmLog();
        Map<BaseName, String> incomplete = checkBases();
        Map<BaseName, String> known = catalog.recordIncomplete(incomplete);
        incomplete.forEach((base, problem) -> {
            if (!known.containsKey(base)) {
                LOG.warn("a base cannot be restored base={} reason={}", base, problem);
            }
        });
        publish(incomplete.keySet());
    }

    /** Returns the problem of each incomplete base. Manifests are read after the pieces are listed, because expiry deletes them first. */
    private Map<BaseName, String> checkBases() throws IOException {
        List<BaseName> bases = catalog.bases();
        Map<String, Long> stored = archive.pieceSizes();
        boolean hasAll = stored.entrySet().containsAll(pieces.entrySet());
        Map<BaseName, String> incomplete = new HashMap<>();
        for (BaseName base : bases) {
            boolean isKnown = hasAll && complete.contains(base) && !base.equals(bases.getLast());
            String problem = isKnown ? null : problemOf(base, stored);
            if (problem != null) {
                incomplete.put(base, problem);
            }
        }
        pieces = stored;
        complete = new HashSet<>(bases);
        complete.removeAll(incomplete.keySet());
        return incomplete;
    }

    /** Returns null also for a base that has expired meanwhile, or whose key this member lacks. */
    private @Nullable String problemOf(BaseName base, Map<String, Long> stored) throws IOException {
        ArchiveKeys.Key key = archive.keys().find(base.keyId());
        if (key == null) {
            return null;
        }
        Manifest manifest;
        try {
            manifest = archive.manifest(base);
        } catch (BadObjectException e) {
            return e.kind() == BadObjectException.Kind.DAMAGED ? e.getMessage() : null;
        }
        for (Manifest.Piece piece : manifest.pieces()) {
            Long bytes = stored.get(piece.name());
            if (bytes == null || bytes != (long) piece.bytes() + ObjectFormat.overhead(key)) {
                return "the archive object " + archive.fullName(piece.name())
                        + (bytes == null ? " is missing" : " has the wrong size");
            }
        }
        return null;
    }

    /** Tells the offline commands, which may have no key, which bases they cannot use. */
    private void publish(Set<BaseName> incomplete) throws IOException {
        Set<BaseName> published = Notices.read(archive).incomplete();
        for (BaseName base : incomplete) {
            if (!published.contains(base)) {
                archive.writeMarker(Notices.incompleteName(base));
            }
        }
        for (BaseName base : published) {
            if (!incomplete.contains(base)) {
                archive.delete(Notices.incompleteName(base));
            }
        }
    }
}
