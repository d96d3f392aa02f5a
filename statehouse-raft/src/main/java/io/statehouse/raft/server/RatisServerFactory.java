package io.statehouse.raft.server;

import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.peer.PeerService;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.read.BarrierRpcType;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.settings.RaftSettings;
import io.statehouse.raft.settings.SettingsCheck;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/** Configures and builds a member's Ratis server. */
record RatisServerFactory(RaftOptions options, UUID clusterId, DiskGuard guard, AppenderRegistry registry) {
    /** Returns a server that has not been started. {@code change} may override Ratis's settings before they are checked. */
    RaftServer build(RatisStateMachine stateMachine, PeerService.Handlers handlers, Consumer<RaftProperties> change)
            throws IOException {
        RaftProperties properties = RaftSettings.of(options, guard.raftDirectory());
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, BarrierRpcType.class.getName());
        change.accept(properties);
        SettingsCheck.check(properties, guard.raftDirectory());
        List<RaftPeer> peers = initialVoters().stream().map(Members::peer).toList();
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(guard.identity().peerId()))
                .setGroup(RaftGroup.valueOf(RaftGroupId.valueOf(clusterId), peers))
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setParameters(parameters(handlers))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setThreadGroup(new RatisThreads(options.self().id(), stateMachine::onThreadFailed))
                .build();
    }

    /** Returns the voters that apply until the log holds a configuration. With none, the peer waits for a leader. */
    private List<Member> initialVoters() {
        if (!guard.identity().isFounder()) {
            return List.of();
        }
        DesiredMembers desired = options.desired();
        if (desired == null) {
            return options.members();
        }
        // The list may have changed since the founding, and any other set of voters could elect a second leader.
        Set<String> founders = guard.identity().founders().keySet();
        List<Member> listed = desired.read().stream()
                .filter(member -> founders.contains(member.id()))
                .toList();
        return listed.size() == founders.size() ? listed : List.of();
    }

    /** Returns the parameters for Ratis's connections to other members. */
    private Parameters parameters(PeerService.Handlers handlers) {
        var parameters = new Parameters();
        parameters.put(BarrierRpcType.REGISTRY, registry, AppenderRegistry.class);
        var self = new PeerService.Self(clusterId, guard.identity().peerId(), options.tls());
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, new PeerService(self, handlers, List.of(guard.identityService())));
        options.tls().report(parameters);
        return parameters;
    }
}
