package io.statehouse.raft.disk;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides from one round of responses of the other founders whether a new cluster may start.
 *
 * <p>A cluster exists when every founder has seen every other and all have seen the same incarnations. Seeing each
 * other is not enough: a member that is wiped and restarted during formation could be counted under both incarnations
 * by different nodes. So a node forms only if, in one round, every peer reports exactly the set that this node saw. A
 * peer's set never reverts to an earlier incarnation, and a node that has formed reports it. Hence at most one set of
 * incarnations can be agreed as long as any node that agreed still has its disk.
 */
final class FormationRound {
    /** The result of a round. */
    sealed interface Outcome {}

    /** All founders agree, or a peer has already recorded the agreement. */
    record Formed(NodeIdentity identity) implements Outcome {}

    /**
     * The founders do not agree yet.
     *
     * @param self this node's identity with the founders seen in this round, which it reports to peers
     * @param missing the members that did not respond or reported a different set
     */
    record Waiting(NodeIdentity self, SortedSet<String> missing) implements Outcome {}

    private FormationRound() {}

    /**
     * Evaluates one round.
     *
     * @param self this node's identity, in state FORMING
     * @param expected all founding members, including this one
     * @param responses by member id; a member that did not respond is absent
     * @throws StartRefusedException if waiting cannot help
     */
    static Outcome conclude(
            NodeIdentity self, SortedSet<String> expected, Map<String, IdentityText.Response> responses) {
        SortedMap<String, UUID> received = new TreeMap<>(Map.of(self.nodeId(), self.incarnation()));
        for (Map.Entry<String, IdentityText.Response> entry : responses.entrySet()) {
            NodeIdentity peer = entry.getValue().identity();
            requireSameName(entry.getKey(), peer);
            requireSameSeed(self, peer);
            if (peer.state() != NodeIdentity.State.FORMING) {
                return new Formed(adopt(self, peer));
            }
            requireSameFounders(self, expected, entry.getValue());
            received.put(peer.nodeId(), peer.incarnation());
        }
        SortedSet<String> missing = new TreeSet<>(expected);
        missing.remove(self.nodeId());
        responses.forEach((id, response) -> {
            if (response.identity().founders().equals(received)) {
                missing.remove(id);
            }
        });
        if (missing.isEmpty() && received.keySet().equals(expected)) {
            return new Formed(self.formedWith(received));
        }
        NodeIdentity announced = new NodeIdentity(
                null, self.nodeId(), self.incarnation(), NodeIdentity.State.FORMING, received, self.seed());
        return new Waiting(announced, missing);
    }

    static void requireSameName(String contacted, NodeIdentity peer) {
        if (!contacted.equals(peer.nodeId())) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "the node at the Raft address of member " + contacted + " is " + peer.nodeId()
                            + "; check STATEHOUSE_MEMBERS and STATEHOUSE_NODE_ID on both");
        }
    }

    /** Rejects a founder with a different seed backup, because the two states would never converge. */
    private static void requireSameSeed(NodeIdentity self, NodeIdentity peer) {
        if (peer.isFounder() && !Objects.equals(self.seed(), peer.seed())) {
            throw IdentityCheck.refused(self.nodeId() + " starts from " + named(self.seed()) + ", but " + peer.nodeId()
                    + " from " + named(peer.seed()) + "; restore the same backup on all founding members, or on none");
        }
    }

    private static String named(@Nullable SeedBackup seed) {
        return seed == null ? "no backup" : "backup " + seed.backup();
    }

    private static void requireSameFounders(
            NodeIdentity self, SortedSet<String> expected, IdentityText.Response response) {
        if (!response.expected().equals(expected)) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    self.nodeId() + " is set to bootstrap a cluster of " + expected + ", but "
                            + response.identity().nodeId() + " one of " + response.expected()
                            + "; give all founding members the same STATEHOUSE_MEMBERS");
        }
    }

    /** Adopts the founders recorded by a peer that has formed, provided that they include this incarnation. */
    private static NodeIdentity adopt(NodeIdentity self, NodeIdentity peer) {
        UUID known = peer.founders().get(self.nodeId());
        if (known == null) {
            throw IdentityCheck.refused("cluster " + peer.clusterId() + " is already running and " + self.nodeId()
                    + " is not one of its founding members " + peer.founders().keySet() + "; " + joinAdvice(self)
                    + ", and add it: statehousectl cluster add " + self.nodeId());
        }
        if (!known.equals(self.incarnation())) {
            throw IdentityCheck.refused(peer.nodeId() + " knows " + self.nodeId() + " as incarnation " + known
                    + ", but this data directory is new (incarnation " + self.incarnation()
                    + "): its votes and its part of the log are lost, so it must not vote under the old name."
                    + " Restore the old directory, or " + joinAdvice(self)
                    + " and admit the node: statehousectl cluster replace " + self.nodeId());
        }
        return self.formedWith(peer.founders());
    }

    /** Returns the instructions for joining the cluster instead. */
    private static String joinAdvice(NodeIdentity self) {
        return self.seed() == null ? "start it with --join" : "empty this one, start it with --join";
    }
}
