package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.statehouse.client.StatehouseException.Unavailable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectFailureTest {
    /** A TLS port that rejects plaintext sends a reset if it has unread input. Timing decides how gRPC reports it. */
    @RepeatedTest(20)
    void resetOfAPlaintextConnectionSuggestsTls() throws IOException {
        Unavailable failure = writeToResettingServer(Access.OPEN);

        assertThat(failure).hasMessageContaining("means that it requires TLS");
        assertThat(failure.isMisconnected()).isTrue();
    }

    @Test
    void resetOfATlsConnectionIsNamedAndDoesNotSuggestTls() throws IOException {
        Unavailable failure = writeToResettingServer(Access.of(new Tls(null, null, null)));

        assertThat(failure.getMessage())
                .contains("closed the connection during the TLS handshake")
                .hasLineCount(1);
        assertThat(failure.isMisconnected()).isFalse();
        assertThat(failure.hasNodeResponded()).isFalse();
    }

    @Test
    void connectTimeoutAllowsASecondAttemptAfterASlowHandshake() throws IOException {
        try (var silent = listen();
                var client = StatehouseClient.connect(options(silent).tryTimeout(Duration.ofMillis(300)))) {
            assertThat(failedWrite(client)).hasMessageContaining("no node accepted a connection (2 attempts");
        }
    }

    @Test
    void connectTimeoutEndsAfterOneRefusedAttempt() throws IOException {
        ClientOptions options;
        try (var closed = listen()) {
            options = options(closed);
        }
        try (var client = StatehouseClient.connect(options)) {
            assertThat(failedWrite(client)).hasMessageContainingAll("(1 attempts", "connection refused");
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 8, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    }

    private static ClientOptions options(ServerSocket server) {
        return ClientOptions.of("127.0.0.1:" + server.getLocalPort())
                .callTimeout(Duration.ofSeconds(30))
                .tryTimeout(Duration.ofSeconds(30))
                .connectTimeout(Duration.ofNanos(1));
    }

    private static Unavailable failedWrite(StatehouseClient client) {
        return catchThrowableOfType(Unavailable.class, () -> client.put("ada", "plan", Json.of(1)));
    }

    private static Unavailable writeToResettingServer(Access access) throws IOException {
        try (var server = listen();
                var client = StatehouseClient.connect(options(server).access(access))) {
            new Thread(() -> resetConnections(server)).start();
            return failedWrite(client);
        }
    }

    private static void resetConnections(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket connection = server.accept()) {
                connection.setSoLinger(true, 0);
                int _ = connection.getInputStream().read();
            } catch (IOException e) {
                // The test closed the server, or the client disconnected.
            }
        }
    }
}
