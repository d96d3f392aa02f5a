package io.statehouse.node.security;

import static io.statehouse.node.Crowd.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.statehouse.node.Crowd;
import io.statehouse.node.config.Setting;
import io.statehouse.node.contract.V1Client;
import io.statehouse.node.limit.LimitLog;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.HealthRequest;
import io.statehouse.proto.v1.ListMembersRequest;
import io.statehouse.proto.v1.MemberServiceGrpc;
import io.statehouse.proto.v1.RevokeTokenRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.statemachine.Grant;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Whatever limit one caller reaches, the others commit, admins revoke tokens and the node is healthy. */
@Tag("cluster")
class CrowdedNodeTest {
    private static final int CALLS_MAX = 40;

    /** What a caller alone gets of them. */
    private static final int SHARE = 30;

    private static final int LARGE = 1_000_000;

    /** Of large messages, more than the memory that answers may take. */
    private static final int LARGE_ONES = 240;

    private static final Duration SOON = Duration.ofSeconds(60);

    private SecuredNode node;
    private String root;
    private String greedy;
    private Crowd others;

    @BeforeEach
    void start() {
        start(SHARE, Duration.ofSeconds(2));
    }

    private void start(int share, Duration callTimeout) {
        node = new SecuredNode(Map.of(
                Setting.CALLS_MAX, "" + share,
                Setting.STAGED_TRANSACTIONS_MAX, "" + share,
                Setting.CALL_TIMEOUT_MS, "" + callTimeout.toMillis()));
        root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
        greedy = node.token(root, "greedy", AccessRole.ACCESS_ROLE_WRITER, NAMESPACE);
        others = new Crowd(node.node().address(), node.token(root, "modest", AccessRole.ACCESS_ROLE_WRITER, NAMESPACE));
    }

    @AfterEach
    void stop() {
        others.close();
        node.close();
    }

    private Crowd crowd(String token) {
        return new Crowd(node.node().address(), token);
    }

    private void othersGoOn() throws Exception {
        assertThat(others.commit().getCommitTs()).isPositive();
        assertThat(StatehouseServiceGrpc.newBlockingStub(node.as(""))
                        .health(HealthRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo("ok");
        assertThat(HealthGrpc.newBlockingStub(node.as(""))
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        assertThat(http("GET", "/readyz", "", "").statusCode()).isEqualTo(200);
        var _ = AccessServiceGrpc.newBlockingStub(node.as(root))
                .revokeToken(RevokeTokenRequest.newBuilder()
                        .setName("greedy")
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
    }

    private HttpResponse<String> http(String method, String path, String token, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("content-type", "application/json")
                .header("statehouse-namespace", NAMESPACE);
        if (!token.isEmpty()) {
            request.header("authorization", "Bearer " + token);
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void awaitRefusals(Crowd crowd, int count) {
        await().atMost(SOON).until(() -> crowd.ends().size() >= count);
        assertThat(crowd.ends())
                .hasSize(count)
                .allSatisfy(status -> assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
    }

    @Test
    void whoLeavesCallsWithoutARequestIsNamedInTheLog() {
        var said = new ListAppender<ILoggingEvent>();
        said.start();
        var log = (Logger) LoggerFactory.getLogger(LimitLog.class);
        log.addAppender(said);
        try (Crowd crowd = crowd(greedy)) {
            crowd.begin(SHARE, StatehouseServiceGrpc.getCommitMethod());
            awaitRefusals(crowd, SHARE);
        } finally {
            log.detachAppender(said);
        }

        assertThat(said.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("limit=callTimeout max=2000 ", "caller=\"token greedy\"");
    }

    @Test
    void callsWithoutARequestHoldNoPlaceAndAreEnded() throws Exception {
        List<MethodDescriptor<?, ?>> methods = List.of(
                StatehouseServiceGrpc.getHealthMethod(),
                HealthGrpc.getCheckMethod(),
                StatehouseServiceGrpc.getCommitMethod(),
                CommitStreamServiceGrpc.getCommitStreamMethod());
        for (MethodDescriptor<?, ?> method : methods) {
            String token = String.valueOf(method.getBareMethodName()).startsWith("Commit") ? greedy : "";
            List<Crowd> crowds = List.of(crowd(token), crowd(token), crowd(token));
            crowds.forEach(crowd -> crowd.begin(CALLS_MAX, method));

            assertThat(others.commit().getCommitTs()).isPositive();
            crowds.forEach(crowd -> awaitRefusals(crowd, CALLS_MAX));
            crowds.forEach(Crowd::close);
        }
        othersGoOn();
    }

    /** Whoever may administer could else fill the audit, and keep its disk busy, without asking for anything. */
    @Test
    void anAdminCallIsWrittenDownWhenItsRequestHasCome() throws Exception {
        var audited = new ListAppender<ILoggingEvent>();
        audited.start();
        var log = (Logger) LoggerFactory.getLogger("statehouse.audit");
        log.addAppender(audited);
        log.setLevel(Level.INFO);
        try (Crowd crowd = crowd(root)) {
            crowd.begin(SHARE, AccessServiceGrpc.getCreateTokenMethod());
            awaitRefusals(crowd, SHARE);
            othersGoOn();
        } finally {
            log.setLevel(null);
            log.detachAppender(audited);
        }

        assertThat(audited.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("RevokeToken"))
                .noneMatch(line -> line.contains("CreateToken"));
    }

    @Test
    void watchesOfTheHealthOfANodeAreBoundedAndItsHealthIsToldAllTheSame() throws Exception {
        try (Crowd crowd = crowd("")) {
            crowd.watchHealth(CALLS_MAX);

            awaitRefusals(crowd, CALLS_MAX - SHARE);
            assertThat(crowd.ends().getFirst().getDescription())
                    .contains("host 127.0.0.1 holds 30 of healthWatchesMax");
            othersGoOn();
        }
    }

    /** What is half sent must be waited for until it is too much, and what is not taken takes a place. */
    private void startPatiently() {
        stop();
        start(LARGE_ONES, SOON);
    }

    private void assertRefusedFor(String limit, Crowd crowd) {
        await().atMost(SOON).until(() -> !crowd.ends().isEmpty());
        assertThat(crowd.ends()).allSatisfy(end -> {
            assertThat(end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(end.getDescription()).contains("token greedy holds", limit);
        });
    }

    @Test
    void requestsOfOneTokenThatNeverEndLeaveMemoryForOthers() throws Exception {
        startPatiently();
        try (Crowd crowd = crowd(greedy)) {
            crowd.halfSend(LARGE_ONES / 4, LARGE);

            assertRefusedFor("requestBytesUnderWayMax", crowd);
            assertThat(commitLarge()).isPositive();
            othersGoOn();
        }
    }

    @Test
    void answersThatOneTokenDoesNotTakeLeaveMemoryForOthers() throws Exception {
        startPatiently();
        assertThat(commitLarge()).isPositive();
        try (Crowd crowd = crowd(greedy)) {
            crowd.leaveAnswers(LARGE_ONES, "large");

            assertRefusedFor("answerBytesUnderWayMax", crowd);
            assertThat(commitLarge()).isPositive();
            othersGoOn();
        }
    }

    private long commitLarge() {
        return StatehouseServiceGrpc.newBlockingStub(others.channel())
                .commit(Crowd.commit("large", "\"" + "x".repeat(LARGE) + "\""))
                .getCommitTs();
    }

    @Test
    void watchesOfOneTokenTakeNoMoreThanItsShare() throws Exception {
        try (Crowd one = crowd(greedy);
                Crowd other = crowd(greedy)) {
            one.watch(SHARE);
            other.watch(CALLS_MAX - SHARE);

            await().atMost(SOON).until(() -> one.ends().size() + other.ends().size() == CALLS_MAX - SHARE);
            othersGoOn();
        }
    }

    @Test
    void callsThatWaitTakeNoMoreThanTheShareOfTheirTokenOnBothPorts() throws Exception {
        try (Crowd crowd = crowd(greedy)) {
            crowd.waitForReads(CALLS_MAX);
            awaitRefusals(crowd, CALLS_MAX - SHARE);

            assertThat(crowd.ends().getFirst().getDescription())
                    .contains("token greedy holds 30 of callsMax 30", "release some")
                    .doesNotContain(greedy);
            String list = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"list_sessions\",\"params\":{}}";
            HttpResponse<String> refused = http("POST", "/", greedy, list);
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.headers().firstValue("retry-after")).contains("1");
            assertThat(refused.body()).contains("token greedy holds 30 of callsMax 30");
            assertThat(http("POST", "/", root, list).statusCode()).isEqualTo(200);
            othersGoOn();
        }
    }

    /** Others' calls come before those that one caller has brought earlier. */
    @Test
    void readsThatKeepThreadsBusyAreWaitedForByTheirCallerAlone() throws Exception {
        String numbers = "{\"numbers\":[" + "1,".repeat(LARGE / 4) + "1]}";
        for (int i = 0; i < 8; i++) {
            var _ = StatehouseServiceGrpc.newBlockingStub(others.channel())
                    .commit(Crowd.commit("numbers-" + i, numbers));
        }
        try (Crowd crowd = crowd(greedy)) {
            crowd.search(SHARE);

            assertThat(others.commit().getCommitTs()).isPositive();
            assertThat(crowd.ends()).hasSizeLessThan(SHARE / 2);
            othersGoOn();
        }
    }

    @Test
    void stagedTransactionsOfOneTokenLeaveRoomForOthers() throws Exception {
        var begin = BeginTransactionRequest.getDefaultInstance();
        var stub = StatehouseServiceGrpc.newBlockingStub(node.as(greedy));
        for (int i = 0; i < SHARE; i++) {
            assertThat(stub.beginTransaction(begin).getTxnId()).isNotEmpty();
        }

        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> stub.beginTransaction(begin))
                .satisfies(refusal -> {
                    assertThat(V1Client.errorOf(refusal).getCode()).isEqualTo(ErrorCode.OVERLOADED);
                    assertThat(V1Client.errorOf(refusal).getDetailsMap())
                            .containsEntry("limit", "stagedTransactionsMax")
                            .containsEntry("caller", "token greedy")
                            .containsKey("retry_after_ms");
                });
        assertThat(StatehouseServiceGrpc.newBlockingStub(others.channel())
                        .beginTransaction(begin)
                        .getTxnId())
                .isNotEmpty();
        othersGoOn();
    }

    @Test
    void aNodeWithoutAPlaceSaysSoAndStillTakesCallsOfAdmins() throws Exception {
        try (Crowd first = crowd(greedy);
                Crowd second = crowd(node.token(root, "second", AccessRole.ACCESS_ROLE_READER, NAMESPACE));
                Crowd third = crowd(node.token(root, "third", AccessRole.ACCESS_ROLE_READER, NAMESPACE));
                Crowd fourth = crowd(node.token(root, "fourth", AccessRole.ACCESS_ROLE_READER, NAMESPACE))) {
            for (Crowd crowd : List.of(first, second, third, fourth)) {
                int before = crowd.ends().size();
                crowd.waitForReads(CALLS_MAX);
                await().atMost(SOON).until(() -> crowd.ends().size() > before);
            }

            await().atMost(SOON).until(() -> http("GET", "/readyz", "", "").statusCode() == 503);
            assertThat(http("GET", "/readyz", "", "").body()).contains("40 of 40 (callsMax)", "(CALLS_FULL)");
            assertThat(MemberServiceGrpc.newBlockingStub(node.as(root))
                            .listMembers(ListMembersRequest.getDefaultInstance())
                            .getMembersList())
                    .hasSize(1);
            var _ = AccessServiceGrpc.newBlockingStub(node.as(root))
                    .revokeToken(RevokeTokenRequest.newBuilder()
                            .setName("greedy")
                            .setTxnId(UUID.randomUUID().toString())
                            .build());
        }
        await().atMost(SOON).until(() -> http("GET", "/readyz", "", "").statusCode() == 200);
        // The health service of gRPC hears of it a moment after the page.
        await().atMost(SOON).untilAsserted(this::othersGoOn);
    }
}
