package io.statehouse.raft;

import io.statehouse.statemachine.CommitTs;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One member's view of the cluster at a point in time.
 *
 * @param isReady whether this member is the leader and has applied the entries of earlier terms
 * @param applyLagEntries log entries known to be committed but not yet applied here
 * @param newcomers the nodes that are being added; known only on the leader
 * @param followerLagEntries entries that each other member has not acknowledged; empty except on the leader
 */
public record ClusterView(
        String clusterId,
        Member self,
        Role role,
        long term,
        @Nullable Member leader,
        boolean isReady,
        List<Member> voters,
        List<Member> listeners,
        List<Newcomer> newcomers,
        CommitTs applied,
        CommitTs durable,
        long applyLagEntries,
        Map<String, Long> followerLagEntries) {
    /** A member's current Raft role. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LISTENER
    }

    public ClusterView {
        voters = List.copyOf(voters);
        listeners = List.copyOf(listeners);
        newcomers = List.copyOf(newcomers);
        followerLagEntries = Map.copyOf(followerLagEntries);
    }
}
