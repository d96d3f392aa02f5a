package io.statehouse.client;

import io.statehouse.proto.v1.ErasureReceipt;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The receipt of an erasure. It holds no agent or key names.
 *
 * @param number the erasure's sequence number in the cluster, starting at 1
 * @param namespace the namespace
 * @param reason the requester's reason
 * @param actor the name of the requester's token, or empty if the cluster does not require authentication
 * @param names whether names are erased too
 * @param requested when it was requested
 * @param finishedTs the commit at which the erasure finished, after which no API returns the data, or 0 while the
 *     erasure is running
 * @param versions the number of values erased so far
 * @param commits the number of commits rewritten so far; 0 in a finished erasure means that nothing matched, or that
 *     nothing was left to erase
 * @param legacyCommits how many of those commits were made before feature level 11; their hashes stay on disk, so
 *     someone with the disk can confirm a guess of an erased value
 * @param sharedParts the number of times that a part of a large value was kept because a value that is not erased
 *     shares it
 * @param members the state of each member's disk
 * @param clean whether the erasure has finished and all members have removed the bytes from their disks
 * @param archive the state of the erasure in the continuous backup, which does not affect {@code clean}
 */
public record Erasure(
        long number,
        String namespace,
        String reason,
        String actor,
        boolean names,
        Instant requested,
        long finishedTs,
        long versions,
        long commits,
        long legacyCommits,
        long sharedParts,
        List<Disk> members,
        boolean clean,
        Archive archive) {
    /** Copies the list of members. */
    public Erasure {
        members = List.copyOf(members);
    }

    /** {@return whether no API returns the data any more} */
    public boolean finished() {
        return finishedTs > 0;
    }

    /**
     * The disk of one member.
     *
     * @param nodeId the member
     * @param cleanAt when the bytes were removed, or null if they were not
     * @param removed whether the member has left the cluster
     * @param waitingFor why the bytes are still on the disk; may be empty
     */
    public record Disk(String nodeId, @Nullable Instant cleanAt, boolean removed, String waitingFor) {}

    /** The state of an erasure in the continuous backup. A follower's may be a minute old. */
    public enum Archive {
        /** The responding node has no archive. */
        NONE,
        /** A restore from the archive would bring the data back. */
        PENDING,
        /** Every restore erases the data, but the archive still holds its bytes. */
        RECORDED,
        /** The objects that held the data have expired. */
        EXPIRED
    }

    static Erasure of(ErasureReceipt wire) {
        List<Disk> members = wire.getMembersList().stream()
                .map(member -> new Disk(
                        member.getNodeId(),
                        member.getCleanMs() == 0 ? null : Instant.ofEpochMilli(member.getCleanMs()),
                        member.getRemoved(),
                        member.getWaitingFor()))
                .toList();
        return new Erasure(
                wire.getNumber(),
                wire.getNamespace(),
                wire.getReason(),
                wire.getActor(),
                wire.getNames(),
                Instant.ofEpochMilli(wire.getRequestedMs()),
                wire.getFinishedTs(),
                wire.getVersions(),
                wire.getCommits(),
                wire.getLegacyCommits(),
                wire.getSharedParts(),
                members,
                wire.getClean(),
                switch (wire.getArchive()) {
                    case ARCHIVE_UNSPECIFIED -> Archive.NONE;
                    case ARCHIVE_PENDING, UNRECOGNIZED -> Archive.PENDING;
                    case ARCHIVE_RECORDED -> Archive.RECORDED;
                    case ARCHIVE_EXPIRED -> Archive.EXPIRED;
                });
    }
}
