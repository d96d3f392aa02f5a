package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.Condition;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetRetentionRequest;
import io.statehouse.proto.v1.Point;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.RetentionPolicy;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc.StatehouseServiceBlockingStub;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.TransactionStatus;
import io.statehouse.raft.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a client sees that knows one node of three, and the wrong one, while all are up. */
@ExtendWith(SharedCluster.class)
@Tag("cluster")
class ForwardedCallsTest {
    private static TestCluster cluster;

    /** Each test has one of its own. */
    private final String agent = UUID.randomUUID().toString();

    @BeforeAll
    static void borrow(TestCluster shared) {
        cluster = shared;
    }

    @BeforeEach
    void awaitLeader() {
        cluster.awaitLeader();
    }

    private static StatusRuntimeException refused(Status.Code status, ErrorCode code, ThrowingCallable call) {
        StatusRuntimeException failure = assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(call)
                .actual();
        assertThat(failure.getStatus().getCode()).as(failure.toString()).isEqualTo(status);
        assertThat(V1Client.errorOf(failure).getCode()).isEqualTo(code);
        return failure;
    }

    private CommitRequest.Builder put(String key, String json) {
        return CommitRequest.newBuilder()
                .setTxnId(UUID.randomUUID().toString())
                .setTransaction(Transaction.newBuilder()
                        .addOperations(TransactionOperation.newBuilder()
                                .setAgentId(agent)
                                .setKey(key)
                                .setJson(ByteString.copyFromUtf8(json))));
    }

    private static StatehouseServiceBlockingStub leaderAware(V1Client client) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("statehouse-no-forward", Metadata.ASCII_STRING_MARSHALLER), "1");
        return client.stub().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Test
    void onlyFollowersNameTheLeaderInHttpResponses() {
        Function<TestNode, Optional<String>> hint = node -> HttpProbe.send(
                        node.httpPort(), "GET", "/statehouse.v1.StatehouseService/Version?encoding=json&message=%7B%7D")
                .headers()
                .firstValue("statehouse-leader");
        TestNode leader = cluster.leader();

        assertThat(hint.apply(leader)).isEmpty();
        assertThat(hint.apply(cluster.followers().get(0)))
                .contains(leader.node().cluster().self().id());
    }

    private CommitRequest conditional(String key, long version) {
        CommitRequest.Builder request = put(key, "2");
        request.getTransactionBuilder()
                .addConditions(
                        Condition.newBuilder().setAgentId(agent).setKey(key).setVersionEquals(version));
        return request.build();
    }

    private static TransactionStatus resolve(V1Client client, String txnId) {
        return client.stub()
                .resolveTransaction(
                        ResolveTransactionRequest.newBuilder().setTxnId(txnId).build())
                .getStatus();
    }

    @Test
    void aTimeToLiveAndAPolicyComeToTheLeaderAsTheyWereSent() {
        try (V1Client follower = new V1Client(cluster.followers().get(0).address(), agent)) {
            CommitRequest.Builder leased = put("lease", "1");
            leased.getTransactionBuilder()
                    .getOperationsBuilder(0)
                    .setNamespace(agent)
                    .setTtlMs(3_600_000);
            CommitResponse committed = follower.stub().commit(leased.build());
            RetentionPolicy policy = RetentionPolicy.newBuilder()
                    .setMaxAgeMs(60_000)
                    .setKeepVersions(9)
                    .build();
            follower.past()
                    .setRetention(SetRetentionRequest.newBuilder()
                            .setTxnId(UUID.randomUUID().toString())
                            .setNamespace(agent)
                            .setPolicy(policy)
                            .build());

            assertThat(follower.replay(agent).get(0).getOperations(0).getExpiresMs())
                    .isEqualTo(committed.getWallTimeMs() + 3_600_000);
            assertThat(follower.past()
                            .getRetention(GetRetentionRequest.newBuilder()
                                    .setNamespace(agent)
                                    .build())
                            .getPolicy())
                    .isEqualTo(policy);
        }
    }

    @Test
    void aRevertThroughAFollowerKeepsDeadlinesAndIsGuardedToo() {
        try (V1Client follower = new V1Client(cluster.followers().get(0).address(), "")) {
            CommitRequest.Builder leased = put("lease", "1");
            leased.getTransactionBuilder().getOperationsBuilder(0).setTtlMs(3_600_000);
            long then = follower.stub().commit(leased.build()).getCommitTs();
            follower.stub().commit(put("lease", "2").build());
            CommitRequest.Builder late = put("lease", "3");
            late.getTransactionBuilder()
                    .addConditions(Condition.newBuilder().setAgentId(agent).setAgentUnchangedSince(then));

            refused(
                    Status.Code.ABORTED,
                    ErrorCode.CONFLICT,
                    () -> follower.stub().commit(late.build()));
            follower.past()
                    .revert(RevertRequest.newBuilder()
                            .setAgentId(agent)
                            .setTo(Point.newBuilder().setCommitTs(then))
                            .setTxnId(UUID.randomUUID().toString())
                            .build());

            List<ReplayEvent> events = follower.replay(agent);
            assertThat(events.get(2).getOperations(0).getExpiresMs())
                    .isEqualTo(events.get(0).getOperations(0).getExpiresMs())
                    .isPositive();
        }
    }

    @Test
    void aFollowerForwardsASumCondition() {
        try (V1Client follower = new V1Client(cluster.followers().get(0).address(), "")) {
            follower.stub().commit(put("sums", "{\"a\":1,\"b\":0.5}").build());

            refused(
                    Status.Code.ABORTED,
                    ErrorCode.CONFLICT,
                    () -> follower.stub().commit(putIfSumIsAtMost("1.4")));
            refused(
                    Status.Code.INVALID_ARGUMENT,
                    ErrorCode.INVALID_REQUEST,
                    () -> follower.stub().commit(putIfSumIsAtMost("1e9")));
            assertThat(follower.stub().commit(putIfSumIsAtMost("1.5")).getCommitTs())
                    .isPositive();
        }
    }

    private CommitRequest putIfSumIsAtMost(String max) {
        CommitRequest.Builder request = put("other", "1");
        request.getTransactionBuilder()
                .addConditionsBuilder()
                .setAgentId(agent)
                .setKey("sums")
                .getSumAtMostBuilder()
                .addFields("a")
                .addFields("b")
                .setMax(max);
        return request.build();
    }

    @Test
    void aFollowerDoesWhatOnlyTheLeaderCan() {
        try (V1Client follower = new V1Client(cluster.followers().get(0).address(), "")) {
            CommitRequest request = put("k", "9007199254740993").build();

            CommitResponse first = follower.stub().commit(request);
            CommitResponse again = follower.stub().commit(request);
            StatusRuntimeException conflict = refused(
                    Status.Code.ABORTED,
                    ErrorCode.CONFLICT,
                    () -> follower.stub().commit(conditional("k", 7)));
            String never = UUID.randomUUID().toString();

            assertThat(first.getVersionsList()).containsExactly(1L);
            assertThat(again).isEqualTo(first.toBuilder().setReplayed(true).build());
            assertThat(V1Client.errorOf(conflict).getDetailsMap())
                    .containsEntry("key", "k")
                    .containsEntry("current_version", "1");
            assertThat(resolve(follower, never)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_ABORTED);
            assertThat(resolve(follower, request.getTxnId())).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
            assertThat(follower.get(agent, "k").getVersion()).isEqualTo(1);
        }
    }

    @Test
    void aLeaderAwareClientIsToldWhoLeads() {
        ClusterView view = cluster.leader().node().cluster();
        try (V1Client follower = new V1Client(cluster.followers().get(0).address(), "");
                V1Client leader = new V1Client(cluster.leader().address(), "")) {
            StatusRuntimeException failure = refused(
                    Status.Code.UNAVAILABLE,
                    ErrorCode.NOT_LEADER,
                    () -> leaderAware(follower).commit(put("k", "1").build()));

            assertThat(V1Client.errorOf(failure).getDetailsMap())
                    .containsEntry("leader_id", view.self().id())
                    .containsEntry("leader_address", view.self().apiAddress());
            assertThat(leaderAware(leader).commit(put("k", "1").build()).getCommitTs())
                    .isPositive();
        }
    }
}
