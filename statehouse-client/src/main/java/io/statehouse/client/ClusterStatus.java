package io.statehouse.client;

import java.util.List;

/**
 * The status of the cluster, as seen by one node.
 *
 * @param clusterId the cluster's ID
 * @param nodeId the ID of the responding node
 * @param role the node's current role
 * @param term the node's Raft term
 * @param leaderId the leader's ID, or empty if the node knows of no leader
 * @param appliedCommitTs the last commit that the node has applied
 * @param durableCommitTs the last commit that the node could recover after a crash without the Raft log
 * @param applyLagEntries the number of log entries that it knows are committed but has not applied
 * @param members all members known to the node
 * @param version the node's release version
 * @param featureLevel the feature level active in the cluster, or 0 if not reported
 * @param featureLevelMax the highest feature level that the node supports, or 0 if not reported
 */
public record ClusterStatus(
        String clusterId,
        String nodeId,
        MemberRole role,
        long term,
        String leaderId,
        long appliedCommitTs,
        long durableCommitTs,
        long applyLagEntries,
        List<ClusterMember> members,
        String version,
        int featureLevel,
        int featureLevelMax) {
    /** Creates an instance with immutable copies of the given collections. */
    public ClusterStatus {
        members = List.copyOf(members);
    }
}
