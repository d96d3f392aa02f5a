package io.statehouse.raft;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Members as Ratis knows them: a peer whose client address is the member's API. */
public final class Members {
    /** Stands between the node and its incarnation in a peer id. No node id holds it. */
    public static final char OF_INCARNATION = '@';

    private Members() {}

    /** A founding member. */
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

    /** The node behind a peer. To Raft a node that lost its disk is another peer; everywhere else it is the same node. */
    public static String name(RaftPeerId id) {
        return name(id.toString());
    }

    /** The node that a peer id belongs to. */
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

    /** The leader that this member knows; null when it knows none. */
    public static @Nullable Member leader(RaftServer.Division division) {
        RaftPeerId id = division.getInfo().getLeaderId();
        return id == null ? null : find(division, id);
    }

    /** Whether a peer belongs to the cluster, or is on its way in or out. */
    public static boolean isMember(RaftServer.Division division, String peerId) {
        return named(division).anyMatch(peer -> peer.getId().toString().equals(peerId));
    }

    /** All that the configuration names, those on their way out included. */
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

    /** A peer as the cluster's configuration has it, with a vote or without; null when it has none of that id. */
    public static @Nullable RaftPeer configured(RaftServer.Division division, RaftPeerId id) {
        return division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
    }
}
