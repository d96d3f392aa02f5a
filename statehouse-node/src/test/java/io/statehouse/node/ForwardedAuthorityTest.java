package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.statehouse.node.config.Setting;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.CompoundItem;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.RevokeTokenRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What callers may do through a node that only forwards. Each test has tokens of its own. */
@Tag("cluster")
class ForwardedAuthorityTest {
    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";
    private static final int CALLS_MAX = 40;
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    private static Path directory;

    private static TestCluster cluster;
    private static ManagedChannel follower;
    private static ManagedChannel leader;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(
                directory,
                Map.of(Setting.AUTH, "true", Setting.AUTH_BOOTSTRAP, BOOTSTRAP, Setting.CALLS_MAX, "" + CALLS_MAX));
        follower = channel(cluster.followers().get(0));
        leader = channel(cluster.leader());
    }

    @AfterAll
    static void stop() {
        follower.shutdownNow();
        leader.shutdownNow();
        cluster.close();
    }

    private static ManagedChannel channel(TestNode node) {
        return NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
    }

    private static Channel with(Channel channel, String header, String text) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), text);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static Channel as(Channel channel, String token) {
        return with(channel, "authorization", "Bearer " + token);
    }

    private static String token(String name, AccessRole role) throws Exception {
        String secret = UUID.randomUUID().toString();
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
        // Through the follower: the bootstrap secret goes along too.
        var _ = AccessServiceGrpc.newBlockingStub(as(follower, BOOTSTRAP))
                .createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .setSecretSha256(HexFormat.of().formatHex(hash))
                        .addGrants(AccessGrant.newBuilder().setRole(role).setNamespace("own"))
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
        return "sh1." + name + "." + secret;
    }

    private static Status.Code commit(Channel channel) {
        return commit(channel, "ada");
    }

    private static Status.Code commit(Channel channel, String agent) {
        try {
            var _ = StatehouseServiceGrpc.newBlockingStub(channel)
                    .commit(CommitRequest.newBuilder()
                            .setTxnId(UUID.randomUUID().toString())
                            .setTransaction(Transaction.newBuilder()
                                    .addOperations(TransactionOperation.newBuilder()
                                            .setNamespace("own")
                                            .setAgentId(agent)
                                            .setKey("k")
                                            .setJson(ByteString.copyFromUtf8("1"))))
                            .build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void aWriterWritesThroughAFollowerAndAReaderDoesNot() throws Exception {
        String writer = token("writer", AccessRole.ACCESS_ROLE_WRITER);
        String reader = token("reader", AccessRole.ACCESS_ROLE_READER);

        // The follower hears of a token when it applies it.
        await().atMost(SOON).until(() -> commit(as(follower, writer)) == Status.Code.OK);
        await().atMost(SOON).until(() -> commit(as(follower, reader)) == Status.Code.PERMISSION_DENIED);
    }

    @Test
    void theLeaderChargesTheCallerAndNotTheFollower() throws Exception {
        String greedy = token("greedy", AccessRole.ACCESS_ROLE_WRITER);
        String modest = token("modest", AccessRole.ACCESS_ROLE_WRITER);
        await().atMost(SOON).until(() -> commit(as(follower, greedy)) == Status.Code.OK);
        await().atMost(SOON).until(() -> commit(as(follower, modest)) == Status.Code.OK);
        try (var crowd = new Crowd(cluster.leader().address(), greedy)) {
            crowd.waitForReads(2 * CALLS_MAX);
            await().atMost(SOON).until(() -> !crowd.ends().isEmpty());

            assertThat(commit(as(follower, greedy))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(commit(as(follower, modest))).isEqualTo(Status.Code.OK);
        }
    }

    @Test
    void sayingThatACallWasForwardedGivesNoAuthority() throws Exception {
        String reader = token("pretender", AccessRole.ACCESS_ROLE_READER);

        assertThat(commit(with(leader, "statehouse-forwarded", "n2"))).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(commit(with(as(leader, reader), "statehouse-forwarded", "n2")))
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> AccessServiceGrpc.newBlockingStub(with(leader, "statehouse-forwarded", "n2"))
                        .createToken(CreateTokenRequest.getDefaultInstance()));
    }

    @Test
    void followerCommitsForAMethodWhatTheWriterCannotCommitItself() throws Exception {
        String writer = token("methods", AccessRole.ACCESS_ROLE_WRITER);
        await().atMost(SOON).until(() -> commit(as(follower, writer)) == Status.Code.OK);

        String lease = AgentServiceGrpc.newBlockingStub(as(follower, writer))
                .execute(AgentRequest.newBuilder()
                        .setNamespace("own")
                        .setMethod("lease.acquire")
                        .setParams(ByteString.copyFromUtf8("{\"resources\":[\"r\"],\"holder\":\"ada\"}"))
                        .build())
                .getResult()
                .toStringUtf8();

        assertThat(lease).contains("\"granted\":true");
        assertThat(commit(as(follower, writer), "@leases")).isEqualTo(Status.Code.PERMISSION_DENIED);
        Channel forwarded = with(as(leader, writer), "statehouse-forwarded", "n1");
        // The feature level of a new cluster may still be rising.
        await().atMost(SOON).until(() -> commit(forwarded, "@leases") == Status.Code.PERMISSION_DENIED);
        for (String key : new String[] {"0000000000000000", "not a key"}) {
            assertThat(commit(with(forwarded, "statehouse-forwarding-key", key), "@leases"))
                    .isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void followerAndLeaderServeEveryStreamedMethod() throws Exception {
        String writer = token("streams", AccessRole.ACCESS_ROLE_WRITER);
        var _ = AgentServiceGrpc.newBlockingStub(as(leader, token("owner", AccessRole.ACCESS_ROLE_OPERATOR)))
                .execute(request("budget.set", "{'budget':'agent:a','period':'day'}"));
        await().atMost(SOON).until(() -> commit(as(follower, writer)) == Status.Code.OK);
        for (Channel node : List.of(follower, leader)) {
            try (var stream = new MethodStream(as(node, writer))) {
                await().atMost(SOON).until(() -> stream.outcome(compound("own", "ada")), "OK"::equals);
                String session = "'session_id':'" + UUID.randomUUID() + "'";
                String run = "'id':'r','invocation':'i'";
                String start = "'start':{'agent':'a','input':'x','worker':'w','lease_ms':60000}";

                for (AgentRequest request : List.of(
                        request("events.record", "{%s,'create':{},'run':{%s,%s}}".formatted(session, run, start)),
                        request("budget.settle", "{'id':'" + stream.reserve() + "'}"),
                        request("budget.release", "{'id':'" + stream.reserve() + "'}"),
                        request(
                                "guard.finish",
                                "{%s,'run':{%s},'agent':'a','step':'t','call_id':'t','key':'k','record':{%s,'events':[{'key':'t/result','type':'tool_result','payload':{}}]}}"
                                        .formatted(session, run, session)),
                        request("runs.release", "{%s,%s,'status':'completed'}".formatted(session, run)))) {
                    assertThat(stream.outcome(request)).as(request.getMethod()).isEqualTo("OK");
                }
                assertThat(stream.outcome(compound("own", "@leases"))).startsWith("PERMISSION_DENIED");
                assertThat(stream.outcome(compound("other", "ada"))).startsWith("PERMISSION_DENIED");
            }
        }
    }

    @Test
    void streamedMethodsNeedTheWriterRoleInTheirNamespace() throws Exception {
        String reader = token("stream-reader", AccessRole.ACCESS_ROLE_READER);
        String writer = token("stream-writer", AccessRole.ACCESS_ROLE_WRITER);
        await().atMost(SOON).until(() -> commit(as(follower, writer)) == Status.Code.OK);
        try (var reading = new MethodStream(as(follower, reader));
                var writing = new MethodStream(as(follower, writer))) {
            List<String> methods =
                    writing.send(StreamedCommit.getDefaultInstance()).getMethodsList();
            assertThat(methods).contains("compound", "budget.reserve");

            for (String method : methods) {
                AgentRequest request = method.equals("compound") ? compound("own", "ada") : request(method, "{}");
                assertThat(reading.outcome(request)).as(method).startsWith("PERMISSION_DENIED");
                assertThat(writing.outcome(
                                request.toBuilder().setNamespace("other").build()))
                        .as(method)
                        .startsWith("PERMISSION_DENIED");
            }
        }
    }

    @Test
    void revokedTokenFailsOnAnOpenStream() throws Exception {
        String writer = token("revoked", AccessRole.ACCESS_ROLE_WRITER);
        await().atMost(SOON).until(() -> commit(as(follower, writer)) == Status.Code.OK);
        try (var atLeader = new MethodStream(as(leader, writer));
                var atFollower = new MethodStream(as(follower, writer))) {
            assertThat(atLeader.outcome(compound("own", "ada"))).isEqualTo("OK");
            assertThat(atFollower.outcome(compound("own", "ada"))).isEqualTo("OK");

            var _ = AccessServiceGrpc.newBlockingStub(as(leader, BOOTSTRAP))
                    .revokeToken(RevokeTokenRequest.newBuilder()
                            .setName("revoked")
                            .setTxnId(UUID.randomUUID().toString())
                            .build());

            for (MethodStream stream : List.of(atLeader, atFollower)) {
                assertThat(stream.outcome(compound("own", "ada"))).startsWith("PERMISSION_DENIED");
                assertThat(stream.outcome(request("events.record", newEvent()))).startsWith("PERMISSION_DENIED");
            }
        }
    }

    @Test
    void streamedMethodsCountTowardTheCallsOfTheirToken() throws Exception {
        String greedy = token("stream-greedy", AccessRole.ACCESS_ROLE_WRITER);
        String modest = token("stream-modest", AccessRole.ACCESS_ROLE_WRITER);
        await().atMost(SOON).until(() -> commit(as(follower, modest)) == Status.Code.OK);
        try (var crowded = new MethodStream(as(leader, greedy));
                var other = new MethodStream(as(leader, modest))) {
            for (int call = 0; call < CALLS_MAX; call++) {
                assertThat(crowded.outcome(request("budget.settle", "{"))).startsWith("INVALID_REQUEST");
                assertThat(crowded.outcome(compound("own", "ada"))).isEqualTo("OK");
            }
            try (var crowd = new Crowd(cluster.leader().address(), greedy)) {
                crowd.waitForReads(2 * CALLS_MAX);
                await().atMost(SOON).until(() -> !crowd.ends().isEmpty());

                for (AgentRequest request : List.of(compound("own", "ada"), request("events.record", newEvent()))) {
                    assertThat(crowded.outcome(request))
                            .startsWith("OVERLOADED")
                            .contains("callsMax");
                    assertThat(other.outcome(request)).isEqualTo("OK");
                }
            }
            await().atMost(SOON).until(() -> crowded.outcome(compound("own", "ada")), "OK"::equals);
        }
    }

    private static String newEvent() {
        return "{'session_id':'s','create':{},'events':[{'key':'" + UUID.randomUUID()
                + "','type':'note','payload':{}}]}";
    }

    private static AgentRequest request(String method, String params) {
        return AgentRequest.newBuilder()
                .setNamespace("own")
                .setMethod(method)
                .setParams(ByteString.copyFromUtf8(params.replace('\'', '"')))
                .setTxnId(UUID.randomUUID().toString())
                .build();
    }

    /** Returns a request that records an event, which only a method may write, and puts a key. */
    private static AgentRequest compound(String namespace, String agent) {
        Transaction.Builder put = Crowd.commit("k", "1").getTransaction().toBuilder();
        put.getOperationsBuilder(0).setNamespace(namespace).setAgentId(agent);
        return request("compound", "").toBuilder()
                .addItems(CompoundItem.newBuilder()
                        .setMethod("events.record")
                        .setParams(request("", newEvent()).getParams()))
                .addItems(CompoundItem.newBuilder().setTransaction(put))
                .build();
    }

    /** A commit stream with one request in flight. */
    private static final class MethodStream implements AutoCloseable {
        private final BlockingClientCall<StreamedCommit, StreamedAnswer> call;

        MethodStream(Channel channel) {
            call = ClientCalls.blockingBidiStreamingCall(
                    channel,
                    CommitStreamServiceGrpc.getCommitStreamMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));
        }

        StreamedAnswer send(StreamedCommit message) throws InterruptedException, StatusException {
            boolean _ = call.write(message);
            return call.read();
        }

        /** Returns OK, or the error of the request or of the stream. */
        String outcome(AgentRequest request) throws InterruptedException {
            try {
                StreamedAnswer answer = execute(request);
                return answer.hasExecuted() ? "OK" : answer.getError().getCode() + " " + answer.getError();
            } catch (StatusException e) {
                return String.valueOf(e.getMessage());
            }
        }

        /** Returns the id of a new reservation. */
        String reserve() throws InterruptedException, StatusException {
            StreamedAnswer answer = execute(request("budget.reserve", "{'agent':'a'}"));
            assertThat(answer.hasExecuted()).as("%s", answer).isTrue();
            return answer.getExecuted().getResult().toStringUtf8().replaceFirst("^.*?\"id\":\"([^\"]+)\".*$", "$1");
        }

        private StreamedAnswer execute(AgentRequest request) throws InterruptedException, StatusException {
            return send(
                    StreamedCommit.newBuilder().setNumber(1).setExecute(request).build());
        }

        @Override
        public void close() {
            call.cancel("the test has ended", null);
        }
    }
}
