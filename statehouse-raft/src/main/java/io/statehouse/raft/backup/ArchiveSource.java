package io.statehouse.raft.backup;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.ArchiveKeys;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.Notices;
import io.statehouse.raft.archive.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An archive to read from. The caller closes the store.
 *
 * @param cluster the start of a cluster id; it may be empty if the archive holds only one cluster
 */
public record ArchiveSource(ObjectStore store, ArchiveKeys keys, String cluster) {
    /**
     * What an archive holds for one cluster.
     *
     * @param windows the ranges that can be restored, oldest first
     * @param gaps a description of each gap in the log, oldest first
     * @param keyIds the keys with which its bases are encrypted
     * @param lastDrillMillis 0 if no drill has passed
     * @param failedDrillMillis when a drill last failed, or 0 if none has since the last one that passed
     */
    public record Contents(
            String clusterId,
            List<ArchiveStatus.Window> windows,
            List<String> gaps,
            int bases,
            List<String> keyIds,
            long lastDrillMillis,
            long failedDrillMillis) {}

    /**
     * Describes the matching clusters from the names of their objects, which needs no key.
     *
     * @throws StartRefusedException if there is none, or the store cannot be read
     */
    public List<Contents> list() {
        try {
            List<Contents> all = new ArrayList<>();
            for (String id : matching(cluster)) {
                var archive = new ClusterArchive(store, keys, id);
                var listing = new ArchiveListing(archive);
                List<String> keyIds = listing.bases().stream()
                        .filter(BaseName::isEncrypted)
                        .map(BaseName::keyId)
                        .distinct()
                        .toList();
                Notices notices = Notices.read(archive);
                long passed = archive.lastDrillMillis();
                all.add(new Contents(
                        id,
                        listing.windows(notices.incomplete()),
                        listing.gaps(notices.incomplete()),
                        listing.bases().size(),
                        keyIds,
                        passed,
                        notices.failedDrillAfter(passed)));
            }
            return all;
        } catch (IOException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED, "cannot list the archive: " + FileProblem.of(e), e);
        }
    }

    /** Selects the only cluster whose id starts with both {@link #cluster} and the given text. */
    ClusterArchive open(String idPrefix) throws IOException {
        List<String> ids = matching(idPrefix);
        if (ids.size() > 1) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    store.location() + " holds several clusters: " + String.join(", ", ids)
                            + "; choose one with --cluster. statehoused restore URL --list shows their times");
        }
        return new ClusterArchive(store, keys, ids.getFirst());
    }

    private List<String> matching(String idPrefix) throws IOException {
        List<String> all = ClusterArchive.clustersIn(store);
        if (all.isEmpty()) {
            throw new StartRefusedException(
                    ExitCode.BACKUP_REFUSED,
                    store.location() + " holds no archive; give the URL that the cluster has as archive.url");
        }
        List<String> ids = all.stream()
                .filter(id -> id.startsWith(cluster) && id.startsWith(idPrefix))
                .toList();
        if (ids.isEmpty()) {
            String wanted = Stream.of(cluster, idPrefix)
                    .filter(prefix -> !prefix.isEmpty())
                    .distinct()
                    .collect(Collectors.joining(" and "));
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    store.location() + " holds no cluster whose id starts with " + wanted + ", only "
                            + String.join(", ", all));
        }
        return ids;
    }
}
