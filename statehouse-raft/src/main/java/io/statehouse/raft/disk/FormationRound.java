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
 * Decides from one round of answers of the other founding members whether a new cluster may start.
 *
 * <p>A cluster exists when every founder has heard every other one and all have heard the same. Hearing alone is not
 * enough: a member that is wiped and comes back while the others form would be counted under both incarnations, by
 * different nodes. So a node forms only if each peer says in the same round that it heard exactly what this node heard;
 * what a peer has heard last never goes back to an earlier incarnation, and a node that has formed says so. Hence at
 * most one set of incarnations can ever be agreed while any node that agreed still has its disk.
 */
final class FormationRound {
    /** What a round came to. */
    sealed interface Outcome {}

    /** All have met, or a peer had recorded it already. */
    record Formed(NodeIdentity identity) implements Outcome {}

    /**
     * Not yet.
     *
     * @param self with what was heard in this round, to be told to peers that ask
     * @param missing who did not answer or has not heard the same yet
     */
    record Waiting(NodeIdentity self, SortedSet<String> missing) implements Outcome {}

    private FormationRound() {}

    /**
     * @param self forming
     * @param expected all founding members, this one included
     * @param responses by the id of the member that was asked; absent when it did not answer
     * @throws StartRefusedException when waiting cannot help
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

    private static void requireSameName(String contacted, NodeIdentity peer) {
        if (!contacted.equals(peer.nodeId())) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "the node at the Raft address of member " + contacted + " is " + peer.nodeId()
                            + "; check STATEHOUSE_MEMBERS and STATEHOUSE_NODE_ID on both");
        }
    }

    /** Members that begin with different states would stay different for ever. */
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

    /** A peer has seen the cluster complete; its record counts, if it knows this very incarnation. */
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

    /** How it comes in after all. */
    private static String joinAdvice(NodeIdentity self) {
        return self.seed() == null ? "start it with --join" : "empty this one, start it with --join";
    }
}
