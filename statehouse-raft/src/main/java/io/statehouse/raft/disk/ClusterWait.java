package io.statehouse.raft.disk;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.settings.RaftOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an empty data directory its identity when the membership follows {@link DesiredMembers}.
 *
 * <p>The node joins as soon as a listed node knows a cluster. It takes part in forming one only after {@link Bootstrap}
 * has authorized this process. Until then it reports no incarnation but its own, so by the rule of
 * {@link FormationRound} no other node can form a cluster with it either.
 */
final class ClusterWait {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterWait.class);
    private static final Duration ROUND = Duration.ofMillis(500);

    private final RaftOptions options;
    private final DesiredMembers desired;
    private final IdentityProbe probe;
    private final IdentityCheck check;
    private final NodeIdentity fresh;
    private volatile NodeIdentity announced;

    /** Never persisted, so that no later start inherits the authorization. */
    private volatile Set<String> authorizedFounders = Set.of();

    private boolean isPersisted;
    private String reported = "";

    /** Creates the wait. {@code stored} is the identity that an interrupted formation left, if any. */
    ClusterWait(
            RaftOptions options,
            DesiredMembers desired,
            IdentityProbe probe,
            IdentityCheck check,
            @Nullable NodeIdentity stored) {
        this.options = options;
        this.desired = desired;
        this.probe = probe;
        this.check = check;
        this.fresh = stored == null ? NodeIdentity.fresh(options.self().id(), IdentityCheck.newIncarnation()) : stored;
        this.announced = fresh;
    }

    /** Returns this node's identity, which the caller must persist. Has no timeout, since a restart would not help. */
    NodeIdentity establishIdentity() throws IOException {
        try (var port = IdentityLink.FormingPort.open(
                options.self(),
                options.tls(),
                () -> IdentityText.encode(announced, Members.ids(desired.read())),
                Bootstrap.service(this::authorize))) {
            LOG.info(
                    "the data directory is empty; looking for the cluster member={} port={}",
                    fresh.nodeId(),
                    port.number());
            do {
                NodeIdentity identity = poll();
                if (identity != null) {
                    return identity;
                }
            } while (ConditionWait.isOver(ROUND));
        }
        throw IdentityCheck.refused("stopped while " + fresh.nodeId() + " was looking for its cluster");
    }

    private boolean authorize(IdentityText.Response seen) {
        boolean isSame = seen.identity().incarnation().equals(fresh.incarnation());
        if (isSame) {
            authorizedFounders = seen.expected();
        }
        return isSame;
    }

    private @Nullable NodeIdentity poll() throws IOException {
        List<Member> members = desired.read();
        SortedSet<String> listed = Members.ids(members);
        try {
            Map<String, IdentityText.Response> responses = probe.queryOthers(fresh.nodeId(), members);
            NodeIdentity member = clusterMember(responses);
            if (member != null) {
                // This makes the node a founder if, and only if, the cluster was formed with this incarnation.
                return NodeIdentity.joining(fresh.nodeId(), fresh.incarnation(), member);
            }
            if (listed.equals(authorizedFounders)) {
                return form(listed, responses);
            }
            announced = fresh;
            listed.remove(fresh.nodeId());
            listed.removeAll(responses.keySet());
            report((listed.isEmpty()
                            ? "no listed node knows a cluster"
                            : "no cluster was found, and " + listed + " do not respond")
                    + ". For a new cluster, run statehoused bootstrap once. If the data of every member is lost,"
                    + " restore a backup: statehoused restore");
        } catch (StartRefusedException e) {
            // The other node, or the list, can be corrected while this one runs.
            report(String.valueOf(e.getMessage()));
        }
        return null;
    }

    /** Returns a node that knows a cluster, or null. Refuses to choose between two clusters. */
    private static @Nullable NodeIdentity clusterMember(Map<String, IdentityText.Response> responses) {
        NodeIdentity found = null;
        for (var response : responses.entrySet()) {
            NodeIdentity peer = response.getValue().identity();
            FormationRound.requireSameName(response.getKey(), peer);
            if (peer.clusterId() != null) {
                ClusterDiscovery.requireSameCluster(found, peer);
                found = peer;
            }
        }
        return found;
    }

    private @Nullable NodeIdentity form(SortedSet<String> founders, Map<String, IdentityText.Response> responses)
            throws IOException {
        if (!isPersisted) {
            // From the next announcement on, the others may count on this incarnation.
            check.write(fresh);
            isPersisted = true;
        }
        return switch (FormationRound.conclude(announced, founders, responses)) {
            case FormationRound.Formed formed -> formed.identity();
            case FormationRound.Waiting waiting -> {
                announced = waiting.self();
                report("the founding members " + waiting.missing() + " have not agreed yet");
                yield null;
            }
        };
    }

    private void report(String reason) {
        if (!reason.equals(reported)) {
            reported = reason;
            LOG.warn("waiting for a cluster: {} member={}", reason, fresh.nodeId());
        }
    }
}
