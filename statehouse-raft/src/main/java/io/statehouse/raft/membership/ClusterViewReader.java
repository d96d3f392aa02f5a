package io.statehouse.raft.membership;

import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Leadership;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.Newcomer;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.peer.PeerAddresses;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.read.BarrierAppender;
import io.statehouse.raft.snapshot.SnapshotSender;
import io.statehouse.statemachine.CommitTs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/** Builds a {@link ClusterView} from the state of Ratis. */
public record ClusterViewReader(
        UUID clusterId,
        Member self,
        RaftServer.Division division,
        PeerAddresses addresses,
        Replica replica,
        AppenderRegistry registry,
        SnapshotSender sender) {
    /** Returns the part of the view that is cheap enough to read on every request. */
    public Leadership leadership() {
        Member leader = Members.leader(division);
        return new Leadership(
                self, role(division.getInfo().getCurrentRole()), leader == null ? null : addresses.current(leader));
    }

    public ClusterView cluster() {
        var info = division.getInfo();
        var configuration = division.getRaftConf();
        long committed = division.getRaftLog().getLastCommittedIndex();
        var leadership = leadership();
        return new ClusterView(
                clusterId.toString(),
                self,
                leadership.role(),
                info.getCurrentTerm(),
                leadership.leader(),
                info.isLeader() && info.isLeaderReady(),
                Members.members(configuration.getCurrentPeers()).stream()
                        .map(addresses::current)
                        .toList(),
                Members.members(configuration.getCurrentPeers(RaftPeerRole.LISTENER)),
                info.isLeader() ? newcomers() : List.of(),
                new CommitTs(replica.commits().reached()),
                replica.durable().commitTs(),
                Math.max(0, committed - replica.entries().reached()),
                info.isLeader() ? lags() : Map.of());
    }

    private static ClusterView.Role role(RaftPeerRole role) {
        return switch (role) {
            case LEADER -> ClusterView.Role.LEADER;
            case CANDIDATE -> ClusterView.Role.CANDIDATE;
            case LISTENER -> ClusterView.Role.LISTENER;
            case FOLLOWER, UNRECOGNIZED -> ClusterView.Role.FOLLOWER;
        };
    }

    /** Returns the peers that Ratis replicates to but that are not in the configuration yet. */
    private List<Newcomer> newcomers() {
        var sending = sender.sending();
        var known = division.getRaftConf().getAllPeers().stream()
                .map(RaftPeer::getId)
                .toList();
        return registry.appenders().values().stream()
                .filter(appender -> appender.isRunning() && !known.contains(appender.getFollowerId()))
                .map(appender -> new Newcomer(
                        Members.member(appender.getFollower().getPeer()),
                        lag(appender),
                        sending.sentBytes(),
                        sending.allBytes()))
                .toList();
    }

    private long lag(BarrierAppender appender) {
        long last = division.getRaftLog().getNextIndex() - 1;
        return Math.max(0, last - appender.heldIndex());
    }

    /** Returns the lag of voters only, because a peer that is about to replace a voter can have the same name. */
    private Map<String, Long> lags() {
        var voters = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList();
        var lags = new TreeMap<String, Long>();
        registry.appenders().forEach((id, appender) -> {
            if (voters.contains(id)) {
                lags.put(Members.name(id), lag(appender));
            }
        });
        return lags;
    }
}
