package io.statehouse.node.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.statehouse.node.limit.FairShareLimiter;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiConnectionsTest {
    private static final int MAX = 8;

    /** What a host alone gets of them. */
    private static final int SHARE = 6;

    @Test
    void connectionsBeyondTheShareOfTheirHostAreClosedAtOnceAndOthersStay() throws Exception {
        FairShareLimiter shares = new FairShareLimiter("apiConnectionsMax", MAX);
        List<Socket> sockets = new ArrayList<>();
        try (var connections = new ApiConnections(shares, ApiConnections.IDLE_MAX)) {
            Server server = connections
                    .serve(NettyServerBuilder.forAddress(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            InsecureServerCredentials.create()))
                    .build()
                    .start();
            try {
                for (int i = 0; i < MAX; i++) {
                    sockets.add(new Socket(InetAddress.getLoopbackAddress(), server.getPort()));
                }

                assertThat(sockets.stream().filter(ApiConnectionsTest::isServed))
                        .hasSize(SHARE);
                assertThat(shares.taken()).isEqualTo(SHARE);
                close(sockets);
                await().until(() -> shares.taken() == 0);
            } finally {
                close(sockets);
                server.shutdownNow();
            }
        }
    }

    @Test
    void aNameThatDidNotResolveWhenTheServerWasMadeIsLookedUpWhenItStarts() throws Exception {
        var early = InetSocketAddress.createUnresolved("localhost", 0);
        try (var connections =
                new ApiConnections(new FairShareLimiter("apiConnectionsMax", MAX), ApiConnections.IDLE_MAX)) {
            Server server = connections
                    .serve(NettyServerBuilder.forAddress(early, InsecureServerCredentials.create()))
                    .build();

            assertThat(server.start().getPort()).isPositive();

            server.shutdownNow().awaitTermination();
        }
    }

    /** By that a node tells it from a broken disk when it starts. */
    @Test
    void aTakenPortIsABindException() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var connections =
                        new ApiConnections(new FairShareLimiter("apiConnectionsMax", MAX), ApiConnections.IDLE_MAX)) {
            Server server = connections
                    .serve(NettyServerBuilder.forAddress(
                            taken.getLocalSocketAddress(), InsecureServerCredentials.create()))
                    .build();

            assertThatThrownBy(server::start)
                    .hasCauseInstanceOf(BindException.class)
                    .cause()
                    .hasMessageContaining("already in use");
        }
    }

    @Test
    void aConnectionWithoutCallsLosesItsPlace() throws Exception {
        FairShareLimiter shares = new FairShareLimiter("apiConnectionsMax", MAX);
        try (var connections = new ApiConnections(shares, Duration.ofMillis(500))) {
            Server server = connections
                    .serve(NettyServerBuilder.forAddress(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            InsecureServerCredentials.create()))
                    .build()
                    .start();
            ManagedChannel client = NettyChannelBuilder.forAddress(
                            server.getListenSockets().getFirst())
                    .usePlaintext()
                    .build();
            try {
                var _ = client.getState(true);
                await().until(() -> shares.taken() == 1);

                await().until(() -> shares.taken() == 0);
            } finally {
                client.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    /** A server of HTTP/2 speaks first. */
    private static boolean isServed(Socket socket) {
        try {
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static void close(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
