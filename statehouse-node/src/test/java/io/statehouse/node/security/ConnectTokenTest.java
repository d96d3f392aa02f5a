package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.connect.ConnectClient;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.RevokeTokenRequest;
import io.statehouse.statemachine.Grant;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tokens that are shown over HTTP, while a call goes on. */
class ConnectTokenTest {
    private static SecuredNode node;
    private static String root;

    @BeforeAll
    static void start() {
        node = new SecuredNode();
        root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void whoHasNoTokenHearsItBeforeTheRequestCame() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            String head = "POST /statehouse.v1.StatehouseService/GetState HTTP/1.1\r\nHost: localhost\r\n"
                    + "Content-Type: application/json\r\nContent-Length: 1000000\r\n\r\n{";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            byte[] start = socket.getInputStream().readNBytes("HTTP/1.1 401".length());

            assertThat(new String(start, StandardCharsets.UTF_8)).isEqualTo("HTTP/1.1 401");
        }
        try (var client = new ConnectClient(node.httpPort())) {
            assertThat(client.binary("StatehouseService/GetState", new byte[0])
                            .headers()
                            .firstValue("WWW-Authenticate"))
                    .contains("Bearer");
        }
    }

    @Test
    void aTokenThatIsRevokedEndsTheWatchItHasOpened() throws IOException {
        String token = node.token(root, "watcher", AccessRole.ACCESS_ROLE_READER, "own");
        byte[] request = "{\"namespace\":\"own\",\"progressIntervalMs\":100}".getBytes(StandardCharsets.UTF_8);
        try (var client = new ConnectClient(node.httpPort());
                var events = client.stream("WatchService/Watch", "json", request, "Authorization", "Bearer " + token)) {
            assertThat(events.next().text()).contains("progressTs");

            var _ = AccessServiceGrpc.newBlockingStub(node.as(root))
                    .revokeToken(RevokeTokenRequest.newBuilder()
                            .setName("watcher")
                            .setTxnId(UUID.randomUUID().toString())
                            .build());

            assertThat(events.end().text()).contains("permission_denied");
        }
    }
}
