package io.statehouse.node.security;

import static io.statehouse.node.security.WriteRoute.DENIED;
import static io.statehouse.node.security.WriteRoute.OK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.statehouse.node.agent.method.DocumentAgent;
import io.statehouse.node.mcp.McpClient;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Role × route × agent: only operators and admins change the state of the agent layer without its methods. */
@Tag("cluster")
class ReservedAgentsMatrixTest {
    private static final String NAMESPACE = "shop";

    /** Named like a piece of a large tool result. */
    private static final String KEY = "0193f0a4-1c2d-7000-8000-000000000001/0";

    private static final List<String> ORDINARY = List.of("ada", "@ada", "@tools-of-ada");

    /** Listed from the code that uses them, so that a new one cannot be left unprotected. */
    private static final List<String> AGENTS = Stream.of(
                    ORDINARY.stream(),
                    SharedAgents.IDS.stream(),
                    Stream.of(DocumentAgent.values())
                            .map(agent ->
                                    "@" + agent.name().toLowerCase(Locale.ROOT).replace('_', '-')),
                    Stream.of(
                            "@events:s",
                            "@event-sessions",
                            "@pauses",
                            "@runs",
                            "@run-review",
                            "@workers",
                            "@holds",
                            "@guild:g",
                            "@global",
                            "@timeline",
                            "tool-results"))
            .flatMap(ids -> ids)
            .distinct()
            .sorted()
            .toList();

    /** @param reserved whether it may change reserved agents; likewise {@code ordinary} */
    private record Caller(String name, String token, McpClient mcp, boolean ordinary, boolean reserved) {}

    private static final List<Caller> CALLERS = new ArrayList<>();
    private static SecuredNode node;
    private static String root;
    private static long beforeTs;

    @BeforeAll
    static void start() {
        node = new SecuredNode();
        root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, "*");
        add("reader", AccessRole.ACCESS_ROLE_READER, NAMESPACE, false, false);
        add("stranger", AccessRole.ACCESS_ROLE_OPERATOR, "elsewhere", false, false);
        add("writer", AccessRole.ACCESS_ROLE_WRITER, NAMESPACE, true, false);
        add("operator", AccessRole.ACCESS_ROLE_OPERATOR, NAMESPACE, true, true);
        add("admin", AccessRole.ACCESS_ROLE_ADMIN, NAMESPACE, true, true);
        beforeTs = seed(List.of("first"));
    }

    private static void add(String name, AccessRole role, String namespace, boolean ordinary, boolean reserved) {
        String token = node.token(root, name, role, namespace);
        var mcp = new McpClient(node.httpPort(), "Authorization", "Bearer " + token, "Statehouse-Namespace", NAMESPACE);
        CALLERS.add(new Caller(name, token, mcp, ordinary, reserved));
    }

    @AfterAll
    static void stop() {
        CALLERS.forEach(caller -> caller.mcp().close());
        node.close();
    }

    @ParameterizedTest
    @EnumSource(WriteRoute.class)
    void writerChangesOrdinaryAgentsOnly(WriteRoute route) {
        CALLERS.stream().filter(caller -> caller.name().equals("writer")).forEach(writer -> check(writer, route));
    }

    @ParameterizedTest
    @EnumSource(WriteRoute.class)
    void ofTheOtherRolesOnlyOperatorsAndAdminsChangeReservedAgents(WriteRoute route) {
        CALLERS.stream().filter(caller -> !caller.name().equals("writer")).forEach(caller -> check(caller, route));
    }

    private static void check(Caller caller, WriteRoute route) {
        seed(AGENTS);
        int timeline = createTimeline(route);
        for (String agent : AGENTS) {
            var target = new WriteRoute.Target(
                    node.as(caller.token()), caller.mcp(), NAMESPACE, agent, KEY, timeline, beforeTs);
            boolean isAllowed = ORDINARY.contains(agent) ? caller.ordinary() : caller.reserved();

            assertThat(route.change(target))
                    .as("%s changes %s", caller.name(), agent)
                    .isEqualTo(isAllowed ? OK : DENIED);
        }
    }

    private static long seed(List<String> agents) {
        var transaction = Transaction.newBuilder();
        for (String agent : agents) {
            transaction.addOperations(TransactionOperation.newBuilder()
                    .setNamespace(NAMESPACE)
                    .setAgentId(agent)
                    .setKey(KEY)
                    .setJson(ByteString.copyFromUtf8("{\"n\":1}")));
        }
        return StatehouseServiceGrpc.newBlockingStub(node.as(root))
                .commit(CommitRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .setTransaction(transaction)
                        .build())
                .getCommitTs();
    }

    private static int createTimeline(WriteRoute route) {
        if (route != WriteRoute.TIMELINE_MERGE) {
            return 0;
        }
        String id = UUID.randomUUID().toString();
        return TimelineServiceGrpc.newBlockingStub(node.as(root))
                .createTimeline(CreateTimelineRequest.newBuilder()
                        .setNamespace(NAMESPACE)
                        .setName("t" + id.substring(0, 8))
                        .setTxnId(id)
                        .build())
                .getNumber();
    }
}
