package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.VersionRequest;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommitStreamTest extends NativeSession {
    /** More than are taken ahead of their answers. */
    private static final int MANY = 10_000;

    private final List<StreamedAnswer> answers = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @Test
    void everyCommitIsAnsweredOnceByItsNumber() {
        StreamObserver<StreamedCommit> stream = open();
        for (int i = 0; i < MANY; i++) {
            stream.onNext(request(i, put("k" + i % 10, "" + i)));
        }
        stream.onCompleted();
        end.join();

        assertThat(answers.stream().map(StreamedAnswer::getNumber))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, MANY).boxed().toList());
        // A busy machine makes the node shed the commits that have waited too long.
        List<StreamedAnswer> admitted = answers.stream()
                .filter(answer -> answer.getError().getCode() != ErrorCode.OVERLOADED)
                .toList();
        assertThat(admitted.stream().map(answer -> answer.getCommitted().getCommitTs()))
                .hasSizeGreaterThan(10)
                .doesNotContain(0L)
                .doesNotHaveDuplicates();
        assertThat(get("k0", AS_JSON).getVersion())
                .isEqualTo(admitted.stream()
                        .filter(answer -> answer.getNumber() % 10 == 0)
                        .count());
    }

    @Test
    void aCommitThatIsRefusedEndsNothingButItself() {
        StreamObserver<StreamedCommit> stream = open();
        stream.onNext(request(1, put("k", "{")));
        stream.onNext(StreamedCommit.newBuilder().setNumber(2).build());
        stream.onNext(request(3, put("", "1")));
        stream.onNext(request(4, put("k", "4")));
        stream.onCompleted();
        end.join();

        assertThat(answers).hasSize(4);
        for (StreamedAnswer answer : answers) {
            if (answer.getNumber() == 4) {
                assertThat(answer.getCommitted().getCommitTs()).isPositive();
            } else {
                assertThat(answer.getError().getCode()).isEqualTo(ErrorCode.INVALID_REQUEST);
            }
        }
        assertThat(get("k", AS_JSON).getJson().toStringUtf8()).isEqualTo("4");
    }

    @Test
    void requestsOfABatchHaveSeparateOutcomes() {
        StreamObserver<StreamedCommit> stream = open();
        StreamedCommit nested = batch(List.of(request(9, put("nested", "1")))).toBuilder()
                .setNumber(4)
                .build();
        stream.onNext(batch(
                List.of(request(1, put("a", "1")), request(2, put("b", "{")), request(3, put("c", "3")), nested)));
        stream.onCompleted();
        end.join();

        assertThat(answers.stream().map(answer -> answer.getNumber() + " " + answer.getOutcomeCase()))
                .containsExactlyInAnyOrder("1 COMMITTED", "2 ERROR", "3 COMMITTED", "4 ERROR");
        assertThat(get("c", AS_JSON).getExists()).isTrue();
        assertThat(get("nested", AS_JSON).getExists()).isFalse();
    }

    @Test
    void oversizedBatchIsRefusedAsAWhole() {
        StreamObserver<StreamedCommit> stream = open();
        stream.onNext(batch(LongStream.rangeClosed(1, 33)
                .mapToObj(number -> request(number, put("k", "1")))
                .toList()));
        stream.onCompleted();
        end.join();

        assertThat(answers)
                .singleElement()
                .extracting(answer -> answer.getError().getCode())
                .isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(get("k", AS_JSON).getExists()).isFalse();
    }

    @Test
    void batchesBeyondTheFlowControlWindowAreAllAnswered() {
        StreamObserver<StreamedCommit> stream = open();
        // Requests without a transaction are refused at once, which keeps this test short.
        for (int i = 0; i < MANY; i += 2) {
            stream.onNext(batch(LongStream.of(i + 1, i + 2)
                    .mapToObj(number ->
                            StreamedCommit.newBuilder().setNumber(number).build())
                    .toList()));
        }
        stream.onCompleted();
        end.join();

        assertThat(answers).hasSize(MANY);
    }

    @Test
    void emptyMessageIsAPing() {
        StreamObserver<StreamedCommit> stream = open();
        stream.onNext(StreamedCommit.getDefaultInstance());
        stream.onCompleted();
        end.join();

        assertThat(answers).singleElement().satisfies(answer -> {
            assertThat(answer.getOutcomeCase()).isEqualTo(StreamedAnswer.OutcomeCase.OUTCOME_NOT_SET);
            assertThat(answer.getMethodsList()).contains("budget.reserve");
        });
    }

    @Test
    void agentMethodsHaveSeparateOutcomes() {
        AgentRequest set = call("budget.set", "{'budget':'agent:a','period':'day','calls':1}");
        AgentRequest reserve = call("budget.reserve", "{'agent':'a'}");
        var unary = AgentServiceGrpc.newBlockingStub(client.stub().getChannel());
        var _ = unary.execute(set);
        StreamObserver<StreamedCommit> stream = open();
        stream.onNext(batch(List.of(
                execute(1, reserve),
                execute(2, set),
                execute(3, call("budget.reserve", "{")),
                request(4, put("k", "1")).toBuilder().setExecute(reserve).build(),
                request(5, put("k", "1")))));
        stream.onCompleted();
        end.join();

        assertThat(answers.stream().map(answer -> answer.getNumber() + " " + answer.getOutcomeCase()))
                .containsExactlyInAnyOrder("1 EXECUTED", "2 ERROR", "3 ERROR", "4 ERROR", "5 COMMITTED");
        assertThat(answers)
                .as("a unary retry gets the streamed response")
                .extracting(StreamedAnswer::getExecuted)
                .contains(unary.execute(reserve));
    }

    private AgentRequest call(String method, String params) {
        return AgentRequest.newBuilder()
                .setNamespace(namespace)
                .setMethod(method)
                .setParams(ByteString.copyFromUtf8(params.replace('\'', '"')))
                .setTxnId(UUID.randomUUID().toString())
                .build();
    }

    private static StreamedCommit execute(long number, AgentRequest call) {
        return StreamedCommit.newBuilder().setNumber(number).setExecute(call).build();
    }

    @Test
    void aRepeatedCommitGetsTheFirstAnswer() {
        StreamedCommit first = request(1, put("k", "1"));
        StreamObserver<StreamedCommit> stream = open();
        stream.onNext(first);
        stream.onNext(first.toBuilder().setNumber(2).build());
        stream.onCompleted();
        end.join();

        assertThat(answers.stream()
                        .map(answer -> answer.getCommitted().getCommitTs())
                        .distinct())
                .hasSize(1);
        assertThat(get("k", AS_JSON).getVersion()).isEqualTo(1);
    }

    @Test
    void aNodeThatStopsAnswersWhatItHasTakenAndEndsTheStream() {
        TestNode stopping = TestNode.start();
        try (V1Client other = new V1Client(stopping.address(), "")) {
            StreamObserver<StreamedCommit> stream =
                    CommitStreamServiceGrpc.newStub(other.stub().getChannel()).commitStream(listener());
            stream.onNext(request(1, put("k", "1")));
            await().until(() -> answers.size() == 1);

            stopping.close();

            assertThat(end).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    /** A caller whose stream was ended opens another one at the same node, for as long as that takes calls. */
    @Test
    void aStreamThatIsOpenedWhileLeadershipIsHandedOverIsEndedToo() {
        var log = new HandingOver();
        TestNode stopping = TestNode.start(Map.of(), log);
        try (V1Client other = new V1Client(stopping.address(), "")) {
            // Connected by now: a node waits for its heir for a few seconds only.
            assertThat(other.stub().version(VersionRequest.getDefaultInstance()).getVersion())
                    .isNotEmpty();
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(stopping::close);
            log.isAsked.join();
            StreamObserver<StreamedCommit> stream =
                    CommitStreamServiceGrpc.newStub(other.stub().getChannel()).commitStream(listener());
            stream.onNext(StreamedCommit.newBuilder().setNumber(1).build());
            await().until(() -> answers.size() == 1);

            log.heir.complete("n2");

            assertThat(end).as("answered, and not cancelled").succeedsWithin(Duration.ofSeconds(30));
            stopped.join();
        }
    }

    /** The leader of two members, which hands over when the test says so. */
    private static final class HandingOver extends FakeLog.WithoutLeader {
        private final CompletableFuture<Void> isAsked = new CompletableFuture<>();
        private final CompletableFuture<String> heir = new CompletableFuture<>();

        @Override
        public ClusterView cluster() {
            ClusterView known = super.cluster();
            return new ClusterView(
                    known.clusterId(),
                    known.self(),
                    ClusterView.Role.LEADER,
                    known.term(),
                    known.self(),
                    false,
                    List.of(known.self(), new Member("n2", "127.0.0.1:3", "127.0.0.1:4")),
                    known.listeners(),
                    known.newcomers(),
                    known.applied(),
                    known.durable(),
                    known.applyLagEntries(),
                    known.followerLagEntries());
        }

        @Override
        public CompletableFuture<String> transferLeadership(@Nullable String memberId) {
            isAsked.complete(null);
            return heir;
        }
    }

    private StreamObserver<StreamedCommit> open() {
        return CommitStreamServiceGrpc.newStub(client.stub().getChannel()).commitStream(listener());
    }

    private StreamObserver<StreamedAnswer> listener() {
        return new StreamObserver<>() {
            @Override
            public void onNext(StreamedAnswer answer) {
                answers.add(answer);
            }

            @Override
            public void onError(Throwable failure) {
                end.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                end.complete(null);
            }
        };
    }

    private static StreamedCommit batch(List<StreamedCommit> requests) {
        return StreamedCommit.newBuilder().addAllBatch(requests).build();
    }

    private static StreamedCommit request(long number, TransactionOperation operation) {
        return StreamedCommit.newBuilder()
                .setNumber(number)
                .setCommit(CommitRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .setTransaction(Transaction.newBuilder().addOperations(operation)))
                .build();
    }
}
