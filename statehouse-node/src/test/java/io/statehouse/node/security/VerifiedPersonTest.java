package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.statehouse.node.TestCluster;
import io.statehouse.node.config.Setting;
import io.statehouse.node.connect.ConnectClient;
import io.statehouse.node.mcp.McpClient;
import io.statehouse.node.oidc.MockIssuer;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.EraseRequest;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ErasureTarget;
import io.statehouse.proto.v1.Origin;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchServiceGrpc;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class VerifiedPersonTest {
    private static final String GRANTS = "desk=approver(refund):shop; sre=operator:shop";
    private static final String DANA = "dana@example.org";

    private final MockIssuer issuer = new MockIssuer();
    private final SecuredNode node = new SecuredNode(withMcp(issuer.settings(GRANTS)));
    private final ShopCaller agent = ShopCaller.of(
            node.as(""), node.token(SecuredNode.BOOTSTRAP, "agent", AccessRole.ACCESS_ROLE_WRITER, "shop"));
    private final ShopCaller dana = ShopCaller.of(node.as(""), issuer.token(DANA, "desk"));

    @AfterEach
    void stop() {
        node.close();
        issuer.close();
    }

    @Test
    void recordsAndAuditLogNameThePersonWhateverTheRequestSays() {
        var logged = new ListAppender<ILoggingEvent>();
        logged.start();
        var audit = (Logger) LoggerFactory.getLogger("statehouse.audit");
        audit.addAppender(logged);
        audit.setLevel(Level.INFO);
        try {
            ShopCaller sam = ShopCaller.of(node.as(""), issuer.token("Sam Lee", "sre"));
            assertThat(dana.own().getIsPerson()).isTrue();
            assertThat(agent.own().getIsPerson()).isFalse();
            assertRecordsNameThePerson(agent, dana, sam);
        } finally {
            audit.setLevel(null);
            audit.detachAppender(logged);
        }
        List<String> lines =
                logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        for (String method : List.of("approval.decide", "tools.reconcile", "runs.score")) {
            assertThat(lines)
                    .anyMatch(line ->
                            line.contains("who=oidc:" + DANA + " sub=id-" + DANA) && line.contains("method=" + method));
        }
        assertThat(lines)
                .anyMatch(line -> line.startsWith("denied who=oidc:" + DANA))
                .anyMatch(line -> line.contains("who=oidc:Sam\\u0020Lee ") && line.contains("/Erase"))
                .noneMatch(line -> line.contains("eyJ"));
    }

    @Test
    @Tag("cluster")
    void followerForwardsThePersonsIdentity(@TempDir Path directory) {
        try (var cluster = TestCluster.start(directory, issuer.settings(GRANTS))) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.nodes().stream()
                            .allMatch(member -> member.node().isReady()));
            ManagedChannel follower = NettyChannelBuilder.forTarget(
                            cluster.followers().getFirst().address())
                    .usePlaintext()
                    .build();
            try {
                ShopCaller sam = ShopCaller.of(follower, issuer.token("Sam Lee", "sre"));
                // The leader first sees this key in a forwarded commit.
                issuer.rotate();
                assertRecordsNameThePerson(sam, ShopCaller.of(follower, largeToken()), sam);
            } finally {
                follower.shutdownNow();
            }
        }
    }

    @Test
    void tokenHolderCannotPassAsAPerson() {
        ShopCaller operator = ShopCaller.of(
                node.as(""), node.token(SecuredNode.BOOTSTRAP, "ops", AccessRole.ACCESS_ROLE_OPERATOR, "shop"));
        agent.prepare("a", "refund");
        for (String name : List.of("oidc:dana", " OIDC:dana", "o\u200bidc\uff1adana")) {
            String score = "'type':'score','payload':{'v':1,'author':'" + name + "'}";
            List<Runnable> calls = List.of(
                    () -> operator.approve("a", name),
                    () -> operator.settle("a", name),
                    () -> operator.score("a", name),
                    () -> operator.call("holds.set", "{'scope':'tool:refund','by':'" + name + "'}"),
                    () -> agent.call("runs.cancel", "{'session_id':'a','id':'r','by':'" + name + "'}"),
                    () -> agent.call("events.append", "{'session_id':'a'," + score + "}"),
                    () -> agent.call("events.record", "{'session_id':'a','events':[{'key':'k'," + score + "}]}"),
                    () -> agent.put("ada", Origin.newBuilder().setActor(name)));

            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(call::run).hasMessageContaining("marks a verified person"));
        }
        assertThat(operator.approve("a", DANA)).contains("'by':'" + DANA + "','token':'ops'");
    }

    @Test
    void everyTransportChecksTheJwt() throws Exception {
        issuer.rotate();
        String large = largeToken();
        assertThat(large).hasSizeGreaterThan(24 << 10);
        assertThat(ShopCaller.of(node.as(""), large).own().getToken().getName()).isEqualTo("oidc:" + DANA);

        assertOnEveryTransport(large, Status.Code.OK, 200);
        assertOnEveryTransport(issuer.token(DANA, "unmapped"), Status.Code.PERMISSION_DENIED, 403);
        assertOnEveryTransport(
                issuer.sign(issuer.claims(DANA, "desk").audience("other")), Status.Code.UNAUTHENTICATED, 401);
    }

    @Test
    void expiryEndsAnIdleWatch() {
        // A stalled machine may miss the token's lifetime, in which case the watch does not open and is tried again.
        var watch = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(
                        () -> {
                            String token = issuer.sign(issuer.claims(DANA, "desk")
                                    .expirationTime(Date.from(Instant.now().plusSeconds(2))));
                            return WatchServiceGrpc.newBlockingStub(node.as(token))
                                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                                    .watch(WatchRequest.newBuilder()
                                            .setNamespace("shop")
                                            .setProgressIntervalMs(100)
                                            .build());
                        },
                        Iterator::hasNext);

        assertThatThrownBy(() -> watch.forEachRemaining(progress -> {}))
                .hasMessageContainingAll("UNAUTHENTICATED", "expired");
    }

    @Test
    void nodeStartsAndServesItsOwnTokensWhileTheProviderIsDown() {
        issuer.setDown(true);
        try (var started = new SecuredNode(issuer.settings(GRANTS))) {
            String token = started.token(SecuredNode.BOOTSTRAP, "app", AccessRole.ACCESS_ROLE_READER, "shop");
            var method = CallerServiceGrpc.getGetCallerMethod();

            assertThat(started.call(token, method, new byte[0])).isEqualTo(Status.Code.OK);
            assertThat(started.call(issuer.token(DANA, "sre"), method, new byte[0]))
                    .isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(node.call(issuer.token(DANA, "sre"), method, new byte[0]))
                    .isEqualTo(Status.Code.OK);
        }
    }

    private static void assertRecordsNameThePerson(ShopCaller writer, ShopCaller approver, ShopCaller operator) {
        writer.prepare("a", "refund");
        assertThat(approver.approve("a", "boss")).contains("'by':'oidc:" + DANA + "'");
        assertThat(approver.settle("a", "oidc:boss")).contains("'reconciled_by':'oidc:" + DANA + "'");
        approver.score("a", "boss");
        assertThat(writer.call("events.read", "{'id':'a'}")).contains("'author':'oidc:" + DANA + "'");
        assertThat(operator.call("holds.set", "{'scope':'tool:wire','by':'boss'}"))
                .contains("'by':'oidc:Sam Lee'");

        var erase = EraseRequest.newBuilder()
                .setNamespace("shop")
                .setTxnId("erase")
                .setReason("request")
                .addTargets(ErasureTarget.newBuilder()
                        .setKind(ErasureTarget.Kind.AGENT)
                        .setAgentId("ada"))
                .build();
        assertThatThrownBy(() ->
                        ErasureServiceGrpc.newBlockingStub(approver.channel()).erase(erase))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThat(ErasureServiceGrpc.newBlockingStub(operator.channel())
                        .erase(erase)
                        .getReceipt()
                        .getActor())
                .isEqualTo("oidc:Sam Lee");
    }

    private void assertOnEveryTransport(String token, Status.Code code, int status) throws Exception {
        var method = CallerServiceGrpc.getGetCallerMethod();
        String[] headers = {"Authorization", "Bearer " + token, "Statehouse-Namespace", "shop"};
        var jsonRpc = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                .headers(headers)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"holds.list\"}"));
        try (var connect = new ConnectClient(node.httpPort());
                var mcp = new McpClient(node.httpPort(), headers);
                var http = HttpClient.newHttpClient()) {
            assertThat(node.call(token, method, new byte[0])).isEqualTo(code);
            assertThat(connect.binary("/" + method.getFullMethodName(), new byte[0], headers)
                            .statusCode())
                    .isEqualTo(status);
            assertThat(mcp.ask("tools/list", "", "").statusCode()).isEqualTo(status);
            assertThat(http.send(jsonRpc.build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(status);
        }
    }

    private static Map<Setting, String> withMcp(Map<Setting, String> settings) {
        settings.put(Setting.HTTP_MCP, "true");
        return settings;
    }

    private String largeToken() {
        return issuer.token(
                DANA,
                Stream.concat(
                                Stream.of("desk"),
                                Stream.generate(() -> UUID.randomUUID().toString())
                                        .limit(500))
                        .toArray(String[]::new));
    }
}
