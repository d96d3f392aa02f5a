package org.apache.ratis.grpc.server;

import java.io.IOException;
import java.util.Collection;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives code outside this package access to Ratis's connections to other members.
 *
 * <p>gRPC backs off for up to minutes before it retries a failed connection. Ratis resets this backoff only for a
 * leader's appends. A follower would therefore treat a member as down long after it has returned, and could not request
 * its vote.
 */
public final class ServerConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConnections.class);

    private ServerConnections() {}

    /** Resolves names again and retries failed connections immediately, without waiting for the result. */
    public static void tryAgain(RaftServerRpc rpc, Collection<RaftPeerId> members) {
        tryAgain(of(rpc), members);
    }

    /** Closes the connection to a member. The next call reconnects. */
    public static void renew(RaftServerRpc rpc, RaftPeerId member) {
        of(rpc).resetProxy(member);
    }

    /** Sets the function that returns a member's current address whenever a connection is needed. */
    public static void locateBy(RaftServerRpc rpc, UnaryOperator<RaftPeer> function) {
        of(rpc).locateBy(function);
    }

    private static PeerProxyMap<GrpcServerProtocolClient> of(RaftServerRpc rpc) {
        if (!(rpc instanceof GrpcServicesImpl services)) {
            throw new IllegalStateException("members speak gRPC, not " + rpc.getClass());
        }
        return services.getProxies();
    }

    static void tryAgain(PeerProxyMap<GrpcServerProtocolClient> connections, Collection<RaftPeerId> members) {
        for (RaftPeerId member : members) {
            try {
                connections.getProxy(member).resetConnectBackoff();
            } catch (IOException e) {
                LOG.debug("there is no connection to {}: this member is closing", member, e);
            }
        }
    }
}
