package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.statehouse.node.config.Setting;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.WatchServiceGrpc;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that may be behind must not tell a client that a valid token is invalid, on any transport. */
class UnknownTokenTest {
    private static final String UNKNOWN = "sh1.worker." + "a".repeat(43);

    private final StateMachine empty = StateMachine.open(new TreeStore(), Limits.DEFAULT);
    private volatile @Nullable NotReady notReady;
    private volatile @Nullable NotReady behind;
    private volatile boolean isStale;
    private volatile Runnable barrier = () -> {};
    private final SecuredNode node = new SecuredNode(Map.of(Setting.HTTP_MCP, "true"), log());

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void isRetryableWhileTheNodeIsNotReady() throws Exception {
        for (String reason : List.of("NOT_A_MEMBER", "NO_LEADER", "NO_MAJORITY", "CATCHING_UP")) {
            notReady = new NotReady(NotReady.Reason.valueOf(reason), "not ready");
            assertEverywhere(UNKNOWN, Status.Code.UNAVAILABLE, 503);
            assertEverywhere("malformed", Status.Code.UNAUTHENTICATED, 401);
        }
    }

    @Test
    void isFinalOnlyAfterAReadBarrier() throws Exception {
        assertEverywhere(UNKNOWN, Status.Code.UNAUTHENTICATED, 401);
        assertThat(status(UNKNOWN, request("/metrics"))).isEqualTo(401);
        barrier = () -> {
            throw new LogException.NotLeader(null);
        };
        assertEverywhere(UNKNOWN, Status.Code.UNAVAILABLE, 503);
        assertThat(status(UNKNOWN, request("/metrics"))).isEqualTo(503);
    }

    @Test
    void newTokenWorksOnRetryAtAReadyNodeThatLackedIt() {
        String token = node.token(SecuredNode.BOOTSTRAP, "app", AccessRole.ACCESS_ROLE_WRITER, "*");
        isStale = true;
        barrier = () -> isStale = false;
        assertThat(read(token)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(read(token)).isEqualTo(Status.Code.OK);
    }

    @Test
    void laggingNodeSendsApplicationsElsewhereButReportsItsStatus() throws Exception {
        String token = node.token(SecuredNode.BOOTSTRAP, "app", AccessRole.ACCESS_ROLE_WRITER, "*");
        behind = new NotReady(NotReady.Reason.CATCHING_UP, "behind");
        assertEverywhere(token, Status.Code.UNAVAILABLE, 503);
        assertThat(node.call(token, ClusterServiceGrpc.getGetClusterStatusMethod(), new byte[0]))
                .isEqualTo(Status.Code.OK);
    }

    private void assertEverywhere(String token, Status.Code grpc, int http) throws Exception {
        assertThat(read(token)).isEqualTo(grpc);
        assertThat(node.call(token, WatchServiceGrpc.getWatchMethod(), new byte[0]))
                .isEqualTo(grpc);
        for (String path : List.of("/statehouse.v1.StatehouseService/GetState", "/rpc", "/mcp")) {
            var post = request(path)
                    .header("Content-Type", "application/json")
                    .header("Accept", "application/json, text/event-stream")
                    .POST(HttpRequest.BodyPublishers.ofString("{}"));
            assertThat(status(token, post)).as(path).isEqualTo(http);
        }
    }

    private Status.Code read(String token) {
        var method = StatehouseServiceGrpc.getGetStateMethod();
        return node.call(token, method, WireCalls.request(method, "default"));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path));
    }

    private static int status(String token, HttpRequest.Builder request) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                            request.header("Authorization", "Bearer " + token).build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    @SuppressWarnings("unchecked") // The argument of query.
    private ReplicatedLog log() {
        ReplicatedLog real = SoloLog.open(
                new Member("n1", "127.0.0.1:1", "127.0.0.1:2"),
                StateMachine.open(new TreeStore(), Limits.DEFAULT),
                Clock.systemUTC(),
                new SecureRandom());
        return (ReplicatedLog) Proxy.newProxyInstance(
                ReplicatedLog.class.getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "notReady" -> notReady;
                    case "behind" -> behind;
                    case "awaitReadable" ->
                        CompletableFuture.runAsync(
                                barrier, CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS));
                    case "query" ->
                        isStale
                                ? ((Function<StateMachine, ?>) arguments[0]).apply(empty)
                                : method.invoke(real, arguments);
                    default -> method.invoke(real, arguments);
                });
    }
}
