package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.node.config.Setting;
import io.statehouse.proto.v1.NamespaceQuota;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.SetQuotaRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without tokens a caller is a connection, and none stops the others. */
@Tag("cluster")
class CrowdedOpenNodeTest {
    /** What all connections together get. */
    private static final int CALLS_MAX = 400;

    /** What a connection alone gets, and the setting says. */
    private static final int SHARE = 300;

    private static final int LARGE = 1_000_000;

    private static final Duration SOON = Duration.ofSeconds(60);

    private TestNode node;
    private Crowd greedy;
    private Crowd others;

    @BeforeEach
    void start() {
        // The crowd is to be refused for what it holds, however slow the machine is.
        node = TestNode.start(Map.of(Setting.CALL_TIMEOUT_MS, "" + SOON.toMillis(), Setting.CALLS_MAX, "" + SHARE));
        greedy = new Crowd(node.address(), "");
        others = new Crowd(node.address(), "");
    }

    @AfterEach
    void stop() {
        greedy.close();
        others.close();
        node.close();
    }

    private void othersGoOn() {
        assertThat(others.commit().getCommitTs()).isPositive();
        var large = Crowd.commit("large", "\"" + "x".repeat(LARGE) + "\"");
        assertThat(StatehouseServiceGrpc.newBlockingStub(others.channel())
                        .commit(large)
                        .getCommitTs())
                .isPositive();
        assertThat(HttpProbe.send(node.httpPort(), "GET", "/readyz").statusCode())
                .isEqualTo(200);
        var _ = QuotaServiceGrpc.newBlockingStub(others.channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace("elsewhere")
                        .setQuota(NamespaceQuota.newBuilder().setAgentsMax(1))
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
    }

    private void awaitRefusals(String limit) {
        await().atMost(SOON).until(() -> !greedy.ends().isEmpty());
        assertThat(greedy.ends()).allSatisfy(end -> {
            assertThat(end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(end.getDescription())
                    .startsWith("connection /127.0.0.1:")
                    .contains(limit);
        });
    }

    @Test
    void callsThatWaitLeaveRoomForOthers() {
        greedy.waitForReads(CALLS_MAX);

        awaitRefusals("callsMax");
        othersGoOn();
    }

    @Test
    void callsWithoutARequestHoldNoPlace() {
        greedy.begin(2 * CALLS_MAX, StatehouseServiceGrpc.getCommitMethod());

        othersGoOn();
    }

    @Test
    void whatAnotherNodeSendsOnIsChargedToWhoeverCalledThere() {
        try (var one = Crowd.forwardedFor("/192.0.2.1:5", node.address());
                var other = Crowd.forwardedFor("/192.0.2.1:5", node.address());
                var neighbour = Crowd.forwardedFor("/192.0.2.1:6", node.address())) {
            one.waitForReads(CALLS_MAX);
            await().atMost(SOON).until(() -> !one.ends().isEmpty());

            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(other::commit)
                    .withMessageContaining("connection /192.0.2.1:5 holds 300 of callsMax");
            assertThat(neighbour.commit().getCommitTs()).isPositive();
        }
    }

    @Test
    void halfOfAnHttpRequestHoldsNoPlace() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            String half = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                    + "Content-Length: 1000\r\n\r\n{";
            for (int i = 0; i <= CALLS_MAX; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort());
                sockets.add(socket);
                socket.getOutputStream().write(half.getBytes(StandardCharsets.UTF_8));
            }
            othersGoOn();
            try (var rpc = HttpClient.newHttpClient()) {
                String list = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"list_sessions\",\"params\":{}}";
                var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(list))
                        .build();
                assertThat(rpc.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                                .join()
                                .body())
                        .contains("\"result\":[]");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void watchesAreNotInTheWayOfCallsOnTheSameConnection() {
        greedy.watch(SHARE);
        greedy.watch(1);

        awaitRefusals("feedsMax");
        assertThat(greedy.commit().getCommitTs()).isPositive();
        othersGoOn();
    }
}
