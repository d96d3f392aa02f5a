package io.statehouse.node;

import static io.statehouse.node.contract.V1Client.number;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.PutPartResponse;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.ResolveTransactionResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.TransactionStatus;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leader dies with a call on its hands; its client knows one other node and sends everything once. */
@Timeout(60)
class LeaderLossTest {
    private static final CompletableFuture<Void> NEVER = new CompletableFuture<>();

    private final ReplicatedLog state = SoloLog.open(
            new Member("state", "127.0.0.1:1", "127.0.0.1:1"),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new SplittableRandom(1));
    private final List<Server> leaders = new ArrayList<>();

    /** The id of every commit that came to a leader. */
    private final List<String> ids = new CopyOnWriteArrayList<>();

    /** Those whose sender had taken them back by the time of the answer. */
    private final List<String> takenBack = new CopyOnWriteArrayList<>();

    private FakeLog.Follower log;
    private TestNode follower;
    private V1Client client;

    @BeforeEach
    void start() {
        state.start();
        var config = TestNode.config(Map.of());
        log = new FakeLog.Follower(state, config.self(), null);
        follower = TestNode.start(new StatehouseNode(config, log, BuildInfo.read()));
        client = new V1Client(follower.address(), "");
    }

    @AfterEach
    void stop() {
        client.close();
        leaders.forEach(Server::shutdownNow);
        follower.close();
        state.close();
    }

    /** A leader that answers commits when this is complete. */
    private Member leader(CompletableFuture<Void> answers) {
        try {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(new StatehouseServiceGrpc.StatehouseServiceImplBase() {
                        @Override
                        public void commit(CommitRequest request, StreamObserver<CommitResponse> observer) {
                            ids.add(request.getTxnId());
                            var call = (ServerCallStreamObserver<CommitResponse>) observer;
                            var _ = answers.thenRun(() -> {
                                if (call.isCancelled()) {
                                    takenBack.add(request.getTxnId());
                                    return;
                                }
                                observer.onNext(CommitResponse.newBuilder()
                                        .setCommitTs(7)
                                        .addVersions(1)
                                        .build());
                                observer.onCompleted();
                            });
                        }

                        // The leader before had committed everything.
                        @Override
                        public void resolveTransaction(
                                ResolveTransactionRequest request,
                                StreamObserver<ResolveTransactionResponse> observer) {
                            observer.onNext(ResolveTransactionResponse.newBuilder()
                                    .setStatus(TransactionStatus.TRANSACTION_STATUS_COMMITTED)
                                    .setCommitTs(7)
                                    .build());
                            observer.onCompleted();
                        }
                    })
                    .addService(new Parts())
                    .build()
                    .start();
            leaders.add(server);
            return new Member("n" + (leaders.size() + 1), "127.0.0.1:1", "127.0.0.1:" + server.getPort());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Names each part by its content. */
    private static final class Parts extends LargeValueServiceGrpc.LargeValueServiceImplBase {
        @Override
        public void putPart(PutPartRequest request, StreamObserver<PutPartResponse> observer) {
            observer.onNext(
                    PutPartResponse.newBuilder().setSha256(request.getContent()).build());
            observer.onCompleted();
        }
    }

    private Member leader() {
        return leader(CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Long> commit(String id) {
        return CompletableFuture.supplyAsync(
                () -> client.stub().commit(request(id)).getCommitTs());
    }

    private static CommitRequest request(String id) {
        var put =
                TransactionOperation.newBuilder().setAgentId("ada").setKey("k").setJson(ByteString.copyFromUtf8("1"));
        return CommitRequest.newBuilder()
                .setTxnId(id)
                .setTransaction(Transaction.newBuilder().addOperations(put))
                .build();
    }

    private void awaitTries(int count) {
        await().until(() -> ids.size() >= count);
    }

    @Test
    void aCommitIsRepeatedUnderItsIdAtTheSuccessorOfALeaderThatDied() {
        log.follow(leader(NEVER));
        CompletableFuture<Long> commit = commit("mine");
        awaitTries(1);

        leaders.get(0).shutdownNow();
        log.follow(null);
        log.follow(leader());

        assertThat(commit.join()).isEqualTo(7);
        assertThat(ids).hasSizeGreaterThan(1).containsOnly("mine");
    }

    @Test
    void aLeaderThatIsSilentAndReplacedIsNotWaitedFor() {
        log.follow(leader(NEVER));
        CompletableFuture<Long> commit = commit("mine");
        awaitTries(1);

        log.follow(leader());

        assertThat(commit.join()).isEqualTo(7);
        assertThat(ids).containsExactly("mine", "mine");
    }

    /** What is sent may be applied, so nobody gains by an end that says nothing of it. */
    @Test
    void aCommitThatWasSentIsNotTakenBackWhenItsCallerHangsUp() {
        var answers = new CompletableFuture<Void>();
        log.follow(leader(answers));
        var left =
                StatehouseServiceGrpc.newFutureStub(client.stub().getChannel()).commit(request("left"));
        awaitTries(1);

        assertThat(left.cancel(true)).isTrue();
        log.follow(leader());
        assertThat(commit("mine").join()).isEqualTo(7);
        answers.complete(null);

        assertThat(takenBack).isEmpty();
    }

    @Test
    void aCommitWaitsForALeader() {
        CompletableFuture<Long> commit = commit("mine");
        await().until(() -> log.refusals() > 0);

        log.follow(leader());

        assertThat(commit.join()).isEqualTo(7);
    }

    @Test
    void aPartOfALargeValueWaitsForALeaderToo() {
        var part = PutPartRequest.newBuilder()
                .setContent(ByteString.copyFromUtf8("1"))
                .build();
        var parts = LargeValueServiceGrpc.newBlockingStub(client.stub().getChannel());
        var sent = CompletableFuture.supplyAsync(() -> parts.putPart(part));
        await().until(() -> log.refusals() > 0);

        log.follow(leader());

        assertThat(sent.join().getSha256()).isEqualTo(part.getContent());
    }

    @Test
    void aLeaderThatLosesLeadershipAsksItsSuccessorWhatBecameOfTheCommit() {
        log.failNext(new LogException.OutcomeUnknown("its confirmation was lost", null));
        log.follow(leader());

        assertThat(commit("mine").join()).isEqualTo(7);
        assertThat(ids).containsExactly("mine");
    }

    @Test
    void aStagedTransactionIsCommittedOnceItHasALeader() {
        String id = client.begin();
        client.write(id, "ada", "k", number(1));
        log.follow(leader(NEVER));
        var commit = CompletableFuture.supplyAsync(() -> client.commit(id));
        awaitTries(1);

        leaders.get(0).shutdownNow();
        log.follow(leader());

        assertThat(commit.join()).isEqualTo(7);
        assertThat(ids).containsOnly(id);
    }

    @Test
    void aStagedTransactionThatWasCommittedBeforeItsHomeDiedIsAnswered() {
        String id = "0192d3a4-0000-7000-8000-000000000001@n2";
        log.follow(leader(NEVER));
        var commit = CompletableFuture.supplyAsync(() -> client.commit(id));
        awaitTries(1);

        log.follow(leader());
        leaders.get(0).shutdownNow();

        assertThat(commit.join()).isEqualTo(7);
    }

    @Test
    void aReadWaitsForALeader() {
        log.failNextRead(new LogException.NotLeader(null));

        assertThat(client.get("ada", "k").getExists()).isFalse();
    }

    @Test
    void aJsonRpcCallWithoutAnIdIsRepeatedUnderTheOneItWasGiven() throws Exception {
        log.follow(leader(NEVER));
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + follower.httpPort() + "/rpc"))
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("""
                        {"jsonrpc":"2.0","id":1,"method":"create_user","params":{"username":"ada"}}"""))
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
            awaitTries(1);

            leaders.get(0).shutdownNow();
            log.follow(leader());

            assertThat(answer.get().body()).contains("\"result\":", "\"ada\"");
            assertThat(ids).hasSizeGreaterThan(1);
            assertThat(ids.stream().distinct()).hasSize(1);
        }
    }
}
