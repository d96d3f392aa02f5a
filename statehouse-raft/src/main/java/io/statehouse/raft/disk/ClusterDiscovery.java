package io.statehouse.raft.disk;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Member;
import io.statehouse.raft.StartRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Discovers the cluster id from the members of a running cluster, for a node with an empty data directory. */
final class ClusterDiscovery {
    /** On timeout the process exits without having written anything. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);
    private static final Duration ROUND = Duration.ofMillis(500);

    private final Member self;
    private final List<Member> others;
    private final IdentityProbe probe;

    ClusterDiscovery(Member self, List<Member> members, IdentityProbe probe) {
        this.self = self;
        this.others = members.stream()
                .filter(member -> !member.id().equals(self.id()))
                .toList();
        this.probe = probe;
    }

    /** Returns this node's identity as a new incarnation in the other members' cluster. The caller must persist it. */
    NodeIdentity establishIdentity() {
        if (others.isEmpty()) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    self.id() + " is set to join a cluster, but STATEHOUSE_MEMBERS lists no other member");
        }
        LOG.info(
                "looking for a running cluster to join member={} asking={}",
                self.id(),
                others.stream().map(Member::id).toList());
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            NodeIdentity member = queryAll();
            if (member != null) {
                return NodeIdentity.joining(self.id(), IdentityCheck.newIncarnation(), member);
            }
            if (System.nanoTime() - deadline > 0) {
                throw IdentityCheck.refused("no member of a running cluster responded within " + TIMEOUT.toMinutes()
                        + " minutes; start them, then restart this node. To bootstrap a new cluster, start all"
                        + " members without --join (STATEHOUSE_JOIN)");
            }
            if (!ConditionWait.isOver(ROUND)) {
                throw IdentityCheck.refused("stopped while " + self.id() + " was looking for its cluster");
            }
        }
    }

    /** Returns any member's identity, or null. All members that respond must belong to the same cluster. */
    private @Nullable NodeIdentity queryAll() {
        NodeIdentity found = null;
        List<String> waiting = new ArrayList<>();
        for (Member member : others) {
            IdentityText.Response response = probe.query(member);
            if (response == null) {
                continue;
            }
            NodeIdentity peer = response.identity();
            if (peer.state() == NodeIdentity.State.FORMING) {
                if (response.expected().contains(self.id())) {
                    waiting.add(peer.nodeId());
                }
                continue;
            }
            requireSameCluster(found, peer);
            found = peer;
        }
        // Deadlock: the others need this node to form a cluster, and it would wait for that cluster.
        if (waiting.size() == others.size()) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "there is no cluster to join: " + waiting + " are bootstrapping one and waiting for " + self.id()
                            + "; start it with --init and without --join (STATEHOUSE_JOIN)");
        }
        return found;
    }

    static void requireSameCluster(@Nullable NodeIdentity found, NodeIdentity peer) {
        if (found != null && !peer.founders().equals(found.founders())) {
            throw IdentityCheck.refused(found.nodeId() + " belongs to cluster " + found.clusterId() + ", but "
                    + peer.nodeId() + " to " + peer.clusterId()
                    + "; check STATEHOUSE_MEMBERS or members.file, and the data directories of both");
        }
    }
}
