package io.statehouse.raft.disk;

import io.statehouse.raft.Members;
import io.statehouse.statemachine.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a data directory: one incarnation of a node in one cluster.
 *
 * <p>A random incarnation is generated when a directory is first used. A node that lost its directory returns with a
 * new one, which lets its peers distinguish it from the earlier voter of the same name. It is then not a founder: Raft
 * treats it as a new peer that must be added.
 *
 * @param clusterId null until all founding members have agreed
 * @param founders node id → incarnation of every founding member; while forming, of those seen so far
 * @param seed the backup that the founders started from, or null if they started empty
 */
public record NodeIdentity(
        @Nullable UUID clusterId,
        String nodeId,
        UUID incarnation,
        State state,
        SortedMap<String, UUID> founders,
        @Nullable SeedBackup seed) {
    /** Enough digits to avoid collisions between a node's incarnations, and few enough to read in a log line. */
    private static final int INCARNATION_DIGITS = 12;

    private static final long VERSION_MASK = 0xF000L;
    private static final long VERSION_CUSTOM = 0x8000L;
    private static final long VARIANT_MASK = 0xC000_0000_0000_0000L;
    private static final long VARIANT_RFC = 0x8000_0000_0000_0000L;

    /** The lifecycle state of a data directory. */
    public enum State {
        /** Has an incarnation but does not know all founders yet. Has not voted or stored any entries. */
        FORMING,
        /** Knows its cluster, but the Ratis directory may not exist yet. */
        FORMED,
        /** May vote. From this state on, an empty Ratis directory counts as damage. */
        MEMBER,
        /** The leader has confirmed its removal from the cluster. It never starts again. */
        REMOVED
    }

    public NodeIdentity {
        founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
        if ((state == State.FORMING) != (clusterId == null)) {
            throw new IllegalArgumentException(nodeId + " is " + state + " with cluster " + clusterId);
        }
        if (clusterId != null && !clusterId.equals(clusterIdOf(founders))) {
            throw new IllegalArgumentException("cluster " + clusterId + " was not founded by " + founders);
        }
        if (state == State.FORMING && !incarnation.equals(founders.get(nodeId))) {
            throw new IllegalArgumentException(
                    nodeId + " in incarnation " + incarnation + " is not among the founders " + founders);
        }
    }

    /** Returns the identity of an unused directory. */
    static NodeIdentity fresh(String nodeId, UUID incarnation) {
        return new NodeIdentity(
                null, nodeId, incarnation, State.FORMING, new TreeMap<>(Map.of(nodeId, incarnation)), null);
    }

    /** Returns a copy that starts from the given backup. */
    NodeIdentity with(SeedBackup begun) {
        return new NodeIdentity(clusterId, nodeId, incarnation, state, founders, begun);
    }

    /** Returns a copy in state FORMED with the given founders. */
    NodeIdentity formedWith(SortedMap<String, UUID> met) {
        return new NodeIdentity(clusterIdOf(met), nodeId, incarnation, State.FORMED, met, seed);
    }

    /** Returns a copy in state MEMBER, for use once the Ratis directory exists. */
    NodeIdentity asMember() {
        return new NodeIdentity(clusterId, nodeId, incarnation, State.MEMBER, founders, seed);
    }

    /** Returns a copy in state REMOVED. */
    NodeIdentity asRemoved() {
        return new NodeIdentity(clusterId, nodeId, incarnation, State.REMOVED, founders, seed);
    }

    /** Returns the identity of an unused directory whose node will join the given member's cluster. */
    static NodeIdentity joining(String nodeId, UUID incarnation, NodeIdentity member) {
        return new NodeIdentity(member.clusterId, nodeId, incarnation, State.FORMED, member.founders, null);
    }

    /** Returns whether this incarnation is one of the cluster's founders. */
    public boolean isFounder() {
        return incarnation.equals(founders.get(nodeId));
    }

    /** Returns the Raft peer id. It changes after each disk loss, because votes and acknowledgments are lost too. */
    public String peerId() {
        String generated = incarnation.toString().replace("-", "");
        return isFounder() ? nodeId : nodeId + Members.OF_INCARNATION + generated.substring(0, INCARNATION_DIGITS);
    }

    /** Derives the cluster id from the founders, so that every founder computes the same id. */
    static UUID clusterIdOf(SortedMap<String, UUID> founders) {
        StringBuilder text = new StringBuilder();
        founders.forEach((id, incarnation) ->
                text.append(id).append(' ').append(incarnation).append('\n'));
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(text.toString().getBytes(StandardCharsets.UTF_8)));
        long high = (hash.getLong() & ~VERSION_MASK) | VERSION_CUSTOM;
        long low = (hash.getLong() & ~VARIANT_MASK) | VARIANT_RFC;
        return new UUID(high, low);
    }
}
