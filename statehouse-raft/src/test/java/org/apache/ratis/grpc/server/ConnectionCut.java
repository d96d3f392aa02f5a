package org.apache.ratis.grpc.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerRpc;

/** Breaks the connections of one member to another, with the calls under way on them, as a network failure does. */
public final class ConnectionCut {
    private ConnectionCut() {}

    /** Returns when the connections have ended. The next call opens new ones. */
    public static void cut(RaftServerRpc rpc, RaftPeerId member) {
        GrpcServerProtocolClient connections = connections(rpc, member);
        ServerConnections.renew(rpc, member);
        // An interrupted thread does not give the calls under way the time to finish.
        Thread.currentThread().interrupt();
        connections.close();
        boolean _ = Thread.interrupted();
        // The second time it waits for the end.
        connections.close();
    }

    private static GrpcServerProtocolClient connections(RaftServerRpc rpc, RaftPeerId member) {
        try {
            return ((GrpcServicesImpl) rpc).getProxies().getProxy(member);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
