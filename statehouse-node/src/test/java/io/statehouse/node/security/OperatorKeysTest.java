package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.Condition;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.DeleteKey;
import io.statehouse.proto.v1.MergeTimelineRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.statemachine.Grant;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What binds agents is decided by operators: a writer can neither decide nor write the keys that a decision consists of. */
class OperatorKeysTest {
    private static final long SECONDS_MAX = 60;
    private static final String BUY = "\"action\":\"buy\",\"arguments\":{\"pieces\":200}";

    private static SecuredNode node;
    private static String agent;
    private static String ada;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        node = new SecuredNode();
        String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
        agent = node.token(root, "agent", AccessRole.ACCESS_ROLE_WRITER, "shop");
        ada = node.token(root, "ada", AccessRole.ACCESS_ROLE_OPERATOR, "shop");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String execute(String token, String method, String params) {
        return AgentServiceGrpc.newBlockingStub(node.as(token))
                .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
                .execute(AgentRequest.newBuilder()
                        .setNamespace("shop")
                        .setMethod(method)
                        .setParams(ByteString.copyFromUtf8(params))
                        .build())
                .getResult()
                .toStringUtf8();
    }

    private static void commit(String token, TransactionOperation.Builder operation, Condition... conditions) {
        var transaction = Transaction.newBuilder().addOperations(operation.setNamespace("shop"));
        for (Condition condition : conditions) {
            transaction.addConditions(condition);
        }
        var _ = StatehouseServiceGrpc.newBlockingStub(node.as(token))
                .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
                .commit(CommitRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .setTransaction(transaction)
                        .build());
    }

    private static TransactionOperation.Builder put(String agentId, String key) {
        return TransactionOperation.newBuilder().setAgentId(agentId).setKey(key).setJson(ByteString.copyFromUtf8("{}"));
    }

    private static TransactionOperation.Builder delete(String agentId, String key) {
        return TransactionOperation.newBuilder()
                .setAgentId(agentId)
                .setKey(key)
                .setDelete(DeleteKey.getDefaultInstance());
    }

    private static void isDenied(Runnable call) {
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(call::run)
                .satisfies(failure -> {
                    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
                    assertThat(failure).hasMessageContaining("does not grant operator in shop");
                });
    }

    private String request() {
        String answer = execute(agent, "approval.request", "{\"id\":\"" + id + "\"," + BUY + "}");
        return answer.replaceFirst(".*\"digest\":\"", "").replaceFirst("\".*", "");
    }

    @Test
    void theNameOfTheDecidersTokenIsInTheRecord() {
        request();

        assertThat(execute(
                        ada, "approval.decide", "{\"id\":\"" + id + "\",\"decision\":\"approved\",\"by\":\"A. L.\"}"))
                .contains("\"by\":\"A. L.\"", "\"token\":\"ada\"");
        assertThat(execute(ada, "approval.decide", "{\"id\":\"" + id + "\",\"decision\":\"refused\"}"))
                .contains("\"by\":\"ada\"", "\"token\":\"ada\"");
    }

    @Test
    void aWriterNeitherDecidesNorWritesADecisionByOtherMeans() {
        String digest = request();
        String grant = "grant/" + id + "/" + digest;

        isDenied(() -> execute(agent, "approval.decide", "{\"id\":\"" + id + "\",\"decision\":\"approved\"}"));
        isDenied(() -> commit(agent, put("@decisions", grant)));
        isDenied(() -> commit(agent, put("@decisions", "decision/" + id)));
        isDenied(() -> commit(agent, delete("@decisions", "decision/" + id)));
    }

    @Test
    void aWriterDoesNotWriteLimits() {
        isDenied(() -> execute(agent, "budget.set", "{\"budget\":\"namespace\",\"calls\":1000000}"));
        isDenied(() -> commit(agent, put("@budgets", "namespace/total")));
        isDenied(() -> commit(agent, delete("@budgets", "namespace/total")));

        execute(ada, "budget.set", "{\"budget\":\"namespace\",\"calls\":1}");
        assertThat(execute(agent, "budget.reserve", "{}")).contains("\"status\":\"reserved\"");
    }

    @Test
    void aWriterUsesAnApprovalUpInATransactionOfItsOwn() {
        String grant = "grant/" + id + "/" + request();
        execute(ada, "approval.decide", "{\"id\":\"" + id + "\",\"decision\":\"approved\"}");
        Condition isGranted = Condition.newBuilder()
                .setNamespace("shop")
                .setAgentId("@decisions")
                .setKey(grant)
                .setExists(true)
                .build();

        commit(agent, delete("@decisions", grant), isGranted);

        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> commit(agent, delete("@decisions", grant), isGranted))
                .withMessageContaining("approval " + id + " was already used");
    }

    @Test
    void writerCannotRewriteARequestSoTheOperatorCanWithdrawIt() {
        String grant = "grant/" + id + "/" + request();
        execute(ada, "approval.decide", "{\"id\":\"" + id + "\",\"decision\":\"approved\"}");

        isDenied(() -> commit(agent, put("@approvals", "request/" + id)));
        isDenied(() -> commit(agent, delete("@approvals", "request/" + id)));
        isDenied(() -> commit(agent, delete("@decisions", grant)));

        assertThat(execute(ada, "approval.decide", "{\"id\":\"" + id + "\",\"decision\":\"refused\"}"))
                .contains("\"status\":\"refused\"", "\"pieces\":200");
    }

    @Test
    void writerCannotResetWhatItHasSpent() {
        String reserve = "{\"agent\":\"" + id + "\",\"tokens\":100,\"calls\":0}";
        execute(ada, "budget.set", "{\"budget\":\"agent:" + id + "\",\"tokens\":100}");
        String reservation = execute(agent, "budget.reserve", reserve).replaceFirst(".*?\"id\":(\"[^\"]*\").*", "$1");
        execute(agent, "budget.settle", "{\"id\":" + reservation + "}");

        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> commit(agent, put("@spending", "spent/total/agent:" + id)))
                .withMessageContaining("agent @spending is reserved");

        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> execute(agent, "budget.reserve", reserve))
                .withMessageContaining("RESOURCE_EXHAUSTED");
    }

    @Test
    void writerStoresALargeToolResultAndMayRetryThat() {
        var piece = put("tool-results", id + "/0").setTtlMs(Duration.ofDays(31).toMillis());

        commit(agent, piece);
        commit(agent, piece);

        isDenied(() -> commit(agent, piece.clone().setTtlMs(1)));
        commit(agent, put("tool-results", "own"));
        commit(agent, delete("tool-results", "own"));
    }

    @Test
    void writerMergesASessionFromATimeline() {
        commit(agent, put("ada", "plan"));
        var timelines = TimelineServiceGrpc.newBlockingStub(node.as(agent));
        int timeline = timelines
                .createTimeline(CreateTimelineRequest.newBuilder()
                        .setNamespace("shop")
                        .setName("try")
                        .setTxnId(id)
                        .build())
                .getNumber();
        var _ = AgentServiceGrpc.newBlockingStub(node.as(agent))
                .execute(AgentRequest.newBuilder()
                        .setNamespace("shop")
                        .setTimeline(timeline)
                        .setMethod("events.create_session")
                        .setParams(ByteString.copyFromUtf8("{\"id\":\"s\"}"))
                        .build());

        var unusedMerge = timelines.mergeTimeline(MergeTimelineRequest.newBuilder()
                .setNamespace("shop")
                .setNumber(timeline)
                .setTxnId(id + "/merge")
                .build());

        assertThat(execute(agent, "events.get_session", "{\"id\":\"s\"}")).contains("\"id\":\"s\"");
    }
}
