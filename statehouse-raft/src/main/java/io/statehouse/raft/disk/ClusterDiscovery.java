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

/** Learns the id of the cluster from the members of a running cluster, for a node with an empty disk. */
final class ClusterDiscovery {
    /** After it the process ends; nothing was written. */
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

    /** This node in a new incarnation, in the cluster that the others belong to; nothing but the caller has recorded it. */
    NodeIdentity meet() {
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

    /** Any member of the cluster; all who answer must be of the same. */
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
            if (found != null && !peer.founders().equals(found.founders())) {
                throw IdentityCheck.refused(found.nodeId() + " belongs to cluster " + found.clusterId() + ", but "
                        + peer.nodeId() + " to " + peer.clusterId() + "; check STATEHOUSE_MEMBERS");
            }
            found = peer;
        }
        // They cannot become a cluster without this node, which would wait for one.
        if (waiting.size() == others.size()) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "there is no cluster to join: " + waiting + " are bootstrapping one and waiting for " + self.id()
                            + "; start it with --init and without --join (STATEHOUSE_JOIN)");
        }
        return found;
    }
}
