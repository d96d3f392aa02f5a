package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * A cluster member, as seen by the responding node.
 *
 * @param nodeId the member's ID
 * @param raftAddress the address that other members connect to
 * @param apiAddress the address that clients connect to
 * @param role the member's current role
 * @param lagEntries the number of log entries that it has not acknowledged, or null unless the leader responded
 * @param copiedBytes the bytes of a snapshot sent so far to this joining member, or 0 if no transfer is in progress
 * @param copyBytes the total size of that snapshot, or 0 if there is none
 */
public record ClusterMember(
        String nodeId,
        String raftAddress,
        String apiAddress,
        MemberRole role,
        @Nullable Long lagEntries,
        long copiedBytes,
        long copyBytes) {}
