package io.statehouse.node;

import static io.statehouse.node.contract.V1Client.number;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetQuotaRequest;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.NamespaceQuota;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.SetQuotaRequest;
import io.statehouse.proto.v1.TransactionStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client sees that knows one node of three when another one dies. */
@Tag("cluster")
class ForwardingTest {
    private static final String ADA = "ada";
    private static final Duration ELECTION_MAX = Duration.ofSeconds(60);

    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static StatusRuntimeException refused(Status.Code status, ErrorCode code, ThrowingCallable call) {
        StatusRuntimeException failure = assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(call)
                .actual();
        assertThat(failure.getStatus().getCode()).as(failure.toString()).isEqualTo(status);
        assertThat(V1Client.errorOf(failure).getCode()).isEqualTo(code);
        return failure;
    }

    private static TransactionStatus resolve(V1Client client, String txnId) {
        return client.stub()
                .resolveTransaction(
                        ResolveTransactionRequest.newBuilder().setTxnId(txnId).build())
                .getStatus();
    }

    @Test
    void forwardedHoldPassesAnExhaustedQuota() {
        try (V1Client follower = new V1Client(cluster.followers().get(0).address(), "")) {
            var quotas = QuotaServiceGrpc.newBlockingStub(follower.stub().getChannel());
            var agents = AgentServiceGrpc.newBlockingStub(follower.stub().getChannel());
            var quota = SetQuotaRequest.newBuilder()
                    .setNamespace("full")
                    .setTxnId("quota")
                    .setQuota(NamespaceQuota.newBuilder().setBytesMax(1));
            await().atMost(ELECTION_MAX).ignoreExceptions().until(() -> quotas.setQuota(quota.build()) != null);
            await().atMost(ELECTION_MAX)
                    .until(() -> quotas.getQuota(GetQuotaRequest.newBuilder()
                                    .setNamespace("full")
                                    .build())
                            .getIsCounted());
            var request = AgentRequest.newBuilder().setNamespace("full");

            refused(
                    Status.Code.RESOURCE_EXHAUSTED,
                    ErrorCode.QUOTA_EXCEEDED,
                    () -> agents.execute(
                            request.setMethod("events.create_session").build()));
            request.setMethod("holds.set").setParams(ByteString.copyFromUtf8("{\"scope\":\"tool:pay\"}"));
            assertThat(agents.execute(request.build()).getResult().toStringUtf8())
                    .contains("commit_ts");
        }
    }

    @Test
    void aTransactionWhoseHomeDiedIsDefinitelyLost() {
        TestNode home = cluster.followers().get(0);
        try (V1Client atHome = new V1Client(home.address(), "");
                V1Client elsewhere = new V1Client(cluster.followers().get(1).address(), "")) {
            List<String> txnIds = List.of(atHome.begin(), atHome.begin(), atHome.begin(), atHome.begin());
            txnIds.forEach(txnId -> atHome.write(txnId, ADA, "lost", number(1)));
            String committed = atHome.begin();
            atHome.commit(committed);
            home.close();

            refused(Status.Code.ABORTED, ErrorCode.TXN_LOST, () -> elsewhere.commit(txnIds.get(0)));
            refused(
                    Status.Code.ABORTED,
                    ErrorCode.TXN_LOST,
                    () -> elsewhere.write(txnIds.get(1), ADA, "lost", number(2)));
            refused(Status.Code.ABORTED, ErrorCode.TXN_LOST, () -> elsewhere.delete(txnIds.get(2), ADA, "lost"));
            elsewhere.abort(txnIds.get(3));
            refused(
                    Status.Code.FAILED_PRECONDITION,
                    ErrorCode.TXN_ALREADY_COMMITTED,
                    () -> elsewhere.commit(committed));
            // Settled by the log: not even its home could commit it any more.
            assertThat(resolve(elsewhere, txnIds.get(0))).isEqualTo(TransactionStatus.TRANSACTION_STATUS_ABORTED);
            assertThat(elsewhere.get(ADA, "lost").getVersion()).isZero();
        }
    }

    @Test
    void askingAboutATransactionWhoseHomeIsGoneDoesNotEndIt() {
        TestNode home = cluster.followers().get(0);
        try (V1Client atHome = new V1Client(home.address(), "");
                V1Client elsewhere = new V1Client(cluster.followers().get(1).address(), "")) {
            String txnId = atHome.begin();
            home.close();

            refused(
                    Status.Code.UNAVAILABLE,
                    ErrorCode.NOT_READY,
                    () -> elsewhere
                            .stub()
                            .getTransaction(GetTransactionRequest.newBuilder()
                                    .setTxnId(txnId)
                                    .build()));
            refused(Status.Code.ABORTED, ErrorCode.TXN_LOST, () -> elsewhere.commit(txnId));
        }
    }

    @Test
    void aStoppedLeaderHandsOverAndWritesGoOnThroughTheOthers() {
        TestNode leader = cluster.leader();
        TestNode other = cluster.followers().get(0);
        try (V1Client client = new V1Client(other.address(), "")) {
            assertThat(answered(() -> client.put(ADA, "before", number(1)))).isPositive();
            leader.close();

            // The node that is left may still name the old leader for a moment, and a busy machine elects again:
            // refusals, which
            // applied nothing, and no wrong answer.
            assertThat(answered(() -> client.put(ADA, "after", number(1)))).isPositive();
            assertThat(answered(() -> client.get(ADA, "before")).getExists()).isTrue();
            assertThat(answered(() -> client.get(ADA, "after")).getExists()).isTrue();
        }
    }

    /** The first answer that is no refusal. */
    private static <T> T answered(Callable<T> call) {
        return await().atMost(ELECTION_MAX)
                .ignoreException(StatusRuntimeException.class)
                .until(call, Objects::nonNull);
    }
}
