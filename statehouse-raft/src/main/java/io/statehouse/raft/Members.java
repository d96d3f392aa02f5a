package io.statehouse.raft;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Converts between members and Ratis peers. A peer's client address holds the member's API address. */
public final class Members {
    /** Separates the node id from the incarnation in a peer id. Node ids never contain it. */
    public static final char OF_INCARNATION = '@';

    private Members() {}

    /** Returns the peer of a founding member, whose peer id is its node id. */
    public static RaftPeer peer(Member member) {
        return peer(member.id(), member);
    }

    public static RaftPeer peer(String peerId, Member member) {
        return RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(peerId))
                .setAddress(member.raftAddress())
                .setClientAddress(member.apiAddress())
                .build();
    }

    public static Member member(RaftPeer peer) {
        return new Member(name(peer.getId()), peer.getAddress(), peer.getClientAddress());
    }

    /** Returns the node id of a peer. A node that lost its disk rejoins as a new Raft peer but keeps its node id. */
    public static String name(RaftPeerId id) {
        return name(id.toString());
    }

    /** Returns the node id of a peer id. */
    public static String name(String peerId) {
        int end = peerId.indexOf(OF_INCARNATION);
        return end < 0 ? peerId : peerId.substring(0, end);
    }

    public static List<Member> members(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(Members::member)
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /** Returns a new set of the members' node ids. */
    public static SortedSet<String> ids(Collection<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the leader known to this member, or null if there is none. */
    public static @Nullable Member leader(RaftServer.Division division) {
        RaftPeerId id = division.getInfo().getLeaderId();
        return id == null ? null : find(division, id);
    }

    /** Returns whether the peer is in the configuration, including while it is being added or removed. */
    public static boolean isMember(RaftServer.Division division, String peerId) {
        return named(division).anyMatch(peer -> peer.getId().toString().equals(peerId));
    }

    /** Returns all members of the configuration, including those being removed. */
    public static List<Member> all(RaftServer.Division division) {
        return named(division).map(Members::member).toList();
    }

    /** Returns the peers of the configuration. During a change, a peer can appear twice. */
    public static List<RaftPeer> peers(RaftServer.Division division) {
        return named(division).toList();
    }

    private static Stream<RaftPeer> named(RaftServer.Division division) {
        var configuration = division.getRaftConf();
        return Stream.concat(configuration.getAllPeers().stream(), configuration.getPreviousPeers().stream());
    }

    public static List<Member> others(RaftServer.Division division) {
        return division.getRaftConf().getAllPeers().stream()
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(Members::member)
                .toList();
    }

    public static List<Member> otherVoters(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(Members::member)
                .toList();
    }

    public static @Nullable Member find(RaftServer.Division division, RaftPeerId id) {
        RaftPeer peer = configured(division, id);
        return peer == null ? null : member(peer);
    }

    /** Returns the voter or listener with this id from the configuration, or null if there is none. */
    public static @Nullable RaftPeer configured(RaftServer.Division division, RaftPeerId id) {
        return division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
    }
}
