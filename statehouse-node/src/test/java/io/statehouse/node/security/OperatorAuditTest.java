package io.statehouse.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.statehouse.node.agent.AgentEngine;
import io.statehouse.node.agent.session.Reducers;
import io.statehouse.node.config.Setting;
import io.statehouse.node.mcp.McpClient;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.raft.FreePorts;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.Sha256;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every RPC, agent method and commit that needs the operator role is in the audit file before its response is sent. */
@Tag("cluster")
class OperatorAuditTest {
    private static final String NAMESPACE = "shop";
    private static final String KEY = "0193f0a4-1c2d-7000-8000-000000000001/0";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static Path data;
    private static SecuredNode node;
    private static String root;
    private static String boss;
    private static long beforeTs;

    private interface Action {
        void run() throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        data = directory;
        node = new SecuredNode(Map.of(
                Setting.USE_MEMORY,
                "false",
                Setting.INIT,
                "true",
                Setting.DATA_DIR,
                data.toString(),
                Setting.RAFT_ADDR,
                "127.0.0.1:" + FreePorts.of(1).getFirst()));
        await().atMost(Duration.ofMinutes(2)).until(node.node().node()::isReady);
        root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
        boss = node.token(root, "boss", AccessRole.ACCESS_ROLE_OPERATOR, NAMESPACE);
        beforeTs = seed("first");
    }

    @AfterAll
    static void stop() {
        HTTP.close();
        node.close();
    }

    static Stream<MethodDescriptor<?, ?>> operatorRpcs() {
        return WireCalls.all().filter(rpc -> {
            Role role = ProtoAccessRules.of(rpc.getFullMethodName()).role();
            return role != null && role.includes(Role.OPERATOR);
        });
    }

    @ParameterizedTest
    @MethodSource("operatorRpcs")
    void operatorRpcIsRecorded(MethodDescriptor<?, ?> rpc) throws Exception {
        assertThat(linesOf(() -> node.call(root, rpc, WireCalls.request(rpc, "elsewhere"))))
                .anyMatch(line -> line.contains(" admitted who=root rpc=" + rpc.getFullMethodName() + " "));
    }

    static Stream<String> methods() {
        return roles().keySet().stream();
    }

    private static Map<String, Role> roles() {
        return AgentEngine.roles(Reducers.load(List.of(), new Reducers.Config(Duration.ofSeconds(1), 1)), false);
    }

    /** The parameters are empty, because a call is recorded before they are validated. */
    @ParameterizedTest
    @MethodSource("methods")
    void agentMethodIsRecordedOnEveryTransportIfItNeedsAnOperator(String method) throws Exception {
        boolean needsOperator = roles().getOrDefault(method, Role.READER).includes(Role.OPERATOR);
        String connect = "{\"method\":\"" + method + "\",\"namespace\":\"" + NAMESPACE + "\",\"params\":{}}";
        List<Action> transports = List.of(
                () -> node.call(
                        boss,
                        AgentServiceGrpc.getExecuteMethod(),
                        request(method, "{}").toByteArray()),
                () -> post("/statehouse.v1.AgentService/Execute", connect),
                () -> jsonRpc(method, "{}"));

        for (Action call : transports) {
            assertThat(linesOf(call))
                    .filteredOn(line -> line.contains(" method="))
                    .hasSize(needsOperator ? 1 : 0)
                    .allMatch(line -> line.contains(" administered who=boss ")
                            && line.contains(" method=" + method + " namespace=" + NAMESPACE + " "));
        }
    }

    @Test
    void decisionsAndLimitsAreRecordedWithoutNames() throws Exception {
        execute("approval.request", "{\"id\":\"secret-id\",\"action\":\"pay\",\"arguments\":900}");

        List<String> lines = linesOf(() -> {
            execute("approval.decide", "{\"id\":\"secret-id\",\"decision\":\"approved\",\"reason\":\"secret-why\"}");
            execute("budget.set", "{\"budget\":\"agent:secret-name\",\"money\":\"9.5\",\"calls\":7}");
            assertThat(jsonRpc("budget.remove", "[\"agent:secret-name\",\"total\"]"))
                    .doesNotContain("error");
        });

        String budget = " namespace=shop budget_sha256=" + sha256("agent:secret-name");
        assertThat(String.join("\n", lines))
                .containsSubsequence(
                        "method=approval.decide namespace=shop id_sha256=" + sha256("secret-id")
                                + " decision=approved ",
                        "agent=@decisions",
                        "method=budget.set" + budget + " money=9.5 calls=7 ",
                        "agent=@budgets",
                        "method=budget.remove" + budget + " period=total ")
                .doesNotContain("secret-");
    }

    @Test
    void writersCallsAreNotRecordedEvenForAnOperator() throws Exception {
        assertThat(linesOf(() -> {
                    execute("approval.request", "{\"id\":\"b\",\"action\":\"pay\",\"arguments\":1}");
                    seed("ada");
                }))
                .noneMatch(line -> line.contains(" administered "));
    }

    @Test
    void malformedParametersAreRecordedAndRefused() throws Exception {
        assertThat(linesOf(() ->
                        assertThatThrownBy(() -> execute("budget.set", "7")).hasMessageContaining("INVALID_ARGUMENT")))
                .anyMatch(line -> line.contains(" method=budget.set "));
    }

    /** Such a write can grant an approval or raise a budget without the methods. */
    @ParameterizedTest
    @EnumSource(WriteRoute.class)
    void directWriteToAReservedAgentIsRecorded(WriteRoute route) throws Exception {
        try (var mcp =
                new McpClient(node.httpPort(), "Authorization", "Bearer " + boss, "Statehouse-Namespace", NAMESPACE)) {
            for (String agent : List.of("@decisions", "@budgets", "@events:secret-session", "tool-results")) {
                seed(agent);
                int timeline = route == WriteRoute.TIMELINE_MERGE ? createTimeline() : 0;
                var target = new WriteRoute.Target(node.as(boss), mcp, NAMESPACE, agent, KEY, timeline, beforeTs);

                assertThat(linesOf(() -> assertThat(route.change(target)).isEqualTo(WriteRoute.OK)))
                        .as(agent)
                        .anyMatch(line -> line.contains(" administered who=boss ")
                                && line.contains(" namespace=shop agent=" + agent.replace(":secret-session", "") + " "))
                        .noneMatch(line -> line.contains("secret-") || line.contains(KEY));
            }
        }
    }

    /** Returns the lines that the action adds to the audit file. */
    private static List<String> linesOf(Action action) throws Exception {
        int before = lines().size();
        action.run();
        return lines().stream().skip(before).toList();
    }

    private static List<String> lines() throws IOException {
        return Files.readAllLines(data.resolve("audit/admitted-000000000000000001.log"));
    }

    private static AgentRequest request(String method, String params) {
        return AgentRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setMethod(method)
                .setParams(ByteString.copyFromUtf8(params))
                .build();
    }

    private static void execute(String method, String params) {
        var _ = AgentServiceGrpc.newBlockingStub(node.as(boss)).execute(request(method, params));
    }

    private static String jsonRpc(String method, String params) throws Exception {
        return post("/", "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"" + method + "\",\"params\":" + params + "}");
    }

    private static String post(String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .header("Content-Type", "application/json")
                .header("Authorization", "Bearer " + boss)
                .header("Statehouse-Namespace", NAMESPACE)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static long seed(String agent) {
        return StatehouseServiceGrpc.newBlockingStub(node.as(root))
                .commit(CommitRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .setTransaction(Transaction.newBuilder()
                                .addOperations(TransactionOperation.newBuilder()
                                        .setNamespace(NAMESPACE)
                                        .setAgentId(agent)
                                        .setKey(KEY)
                                        .setJson(ByteString.copyFromUtf8("{\"n\":1}"))))
                        .build())
                .getCommitTs();
    }

    private static int createTimeline() {
        String id = UUID.randomUUID().toString();
        return TimelineServiceGrpc.newBlockingStub(node.as(root))
                .createTimeline(CreateTimelineRequest.newBuilder()
                        .setNamespace(NAMESPACE)
                        .setName("t" + id.substring(0, 8))
                        .setTxnId(id)
                        .build())
                .getNumber();
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(UTF_8)));
    }
}
