package io.statehouse.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.limit.FairShareLimiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {
    private static final int MAX = 8;

    /** What a host alone gets of them. */
    private static final int SHARE = 6;

    @Test
    void connectionsBeyondTheShareOfTheirHostAreClosedAtOnceAndOthersStay() throws Exception {
        FairShareLimiter shares = new FairShareLimiter("httpConnectionsMax", MAX);
        Server server = new Server();
        ServerConnector connector = new ServerConnector(server);
        connector.setHost("127.0.0.1");
        connector.getSelectorManager().addEventListener(new HttpConnections(shares));
        server.addConnector(connector);
        server.start();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < MAX; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), connector.getLocalPort()));
            }

            assertThat(sockets.stream().filter(HttpConnectionsTest::isServed)).hasSize(SHARE);
            assertThat(shares.taken()).isEqualTo(SHARE);
            close(sockets);
            await().until(() -> shares.taken() == 0);
        } finally {
            close(sockets);
            server.stop();
        }
    }

    private static boolean isServed(Socket socket) {
        try {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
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
