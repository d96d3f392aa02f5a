package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReadPipeTest {
    private static final int READS = 2_000;
    private static final int FEW = 200;
    private static final Json VALUE = Json.parse("1");
    private static final int LARGE = 200_000;
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final GetStateRequest GET =
            GetStateRequest.newBuilder().setAgentId("ada").setKey("task").build();

    @Test
    void readsThatAreUnderWayTogetherShareOneCall() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectForBursts()) {
            client.put("ada", "task", VALUE);

            var entries = all(get(client, READS));

            assertThat(entries).hasSize(READS).allMatch(entry -> VALUE.equals(entry.value()));
            assertThat(cluster.node(0).reads().streams).hasValue(1);
            assertThat(cluster.node(0).reads().reads.get()).isGreaterThan(READS / 2);
        }
    }

    @Test
    void aReadThatIsAloneHasACallOfItsOwn() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectForBursts()) {
            client.get("ada", "task");

            assertThat(cluster.node(0).reads().streams).hasValue(0);
        }
    }

    @Test
    void readsOneAfterAnotherShareOneCall() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectForBursts()) {
            for (int i = 0; i < READS; i++) {
                client.get("ada", "task");
            }

            assertThat(cluster.node(0).reads().streams).hasValue(1);
            assertThat(cluster.node(0).reads().reads.get()).isGreaterThan(READS / 2);
        }
    }

    @Test
    void whoWaitsForAnAnswerNeedsNoThreadForCallbacks() {
        var callbacks = new AtomicInteger();
        try (var cluster = new FakeCluster(1);
                var client = StatehouseClient.connect(FakeCluster.patient(cluster.addresses()), work -> {
                    callbacks.incrementAndGet();
                    work.run();
                })) {
            client.put("ada", "task", VALUE);
            client.get("ada", "task");
            int before = callbacks.get();
            for (int i = 0; i < FEW; i++) {
                client.put("ada", "task", VALUE);
                client.get("ada", "task");
            }

            assertThat(callbacks.get() - before).isLessThan(FEW);
            before = callbacks.get();
            assertThat(client.getAsync("ada", "task").join().value()).isEqualTo(VALUE);
            assertThat(callbacks.get() - before).isPositive();
        }
    }

    /** The thread of the connection must be free for what a callback waits for. */
    @Test
    void aCallbackMayWaitForAFurtherAnswer() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectForBursts()) {
            client.put("ada", "task", VALUE);
            for (int i = 0; i < FEW; i++) {
                var version = client.getAsync("ada", "task")
                        .thenApply(entry -> client.get("ada", "task").version());

                assertThat(version.join()).isEqualTo(1L);
            }
        }
    }

    @Tag("cluster")
    @Test
    void anAnswerThatIsTooLargeIsRefusedByItself() {
        try (var cluster = new FakeCluster(1);
                var writer = cluster.connect();
                var client = cluster.connect(o -> o.answerBytesMax(LARGE / 2))) {
            writer.put("ada", "task", VALUE);
            writer.put("ada", "large", Json.of("x".repeat(LARGE)));
            var small = get(client, READS);
            var large = client.getAsync("ada", "large");
            small.addAll(get(client, READS));

            assertThat(ends(List.of(large))).singleElement().isInstanceOf(StatehouseException.Refused.class);
            assertThat(all(small)).allMatch(entry -> VALUE.equals(entry.value()));
        }
    }

    @Test
    void aStreamThatCannotBeOpenedIsToldInOneLine() {
        try (var client =
                StatehouseClient.connect(ClientOptions.of("127.0.0.1:1").callTimeout(Duration.ofMillis(300)))) {
            var ends = ends(get(client, 10));

            assertThat(ends)
                    .hasSize(10)
                    .allSatisfy(end -> assertThat(end)
                            .isInstanceOf(StatehouseException.Unavailable.class)
                            .message()
                            .doesNotContain("Exception")
                            .hasLineCount(1));
        }
    }

    @Test
    void aCallThatNobodyUsesEnds() {
        try (var cluster = new FakeCluster(1);
                var connections = new Connections(FakeCluster.patient(cluster.addresses()), null)) {
            var pipe = pipe(cluster, connections);
            var heard = new CompletableFuture<GetStateResponse>();
            assertThat(pipe.take(GET, LONG, hearer(heard))).isTrue();
            assertThat(heard).succeedsWithin(LONG);

            assertThat(pipe.endIfIdle(System.nanoTime())).isFalse();
            assertThat(pipe.endIfIdle(muchLater())).isTrue();

            assertThat(pipe.take(GET, LONG, hearer(heard))).isFalse();
            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(cluster.node(0).reads().ended).hasValue(1));
        }
    }

    @Test
    void aCallIsNotIdleWhileSomebodyWaits() {
        try (var cluster = new FakeCluster(1);
                var connections = new Connections(FakeCluster.patient(cluster.addresses()), null)) {
            cluster.node(0).deed = FakeNode.Deed.BE_SILENT;
            var pipe = pipe(cluster, connections);
            assertThat(pipe.take(GET, LONG, hearer(new CompletableFuture<>()))).isTrue();

            assertThat(pipe.endIfIdle(muchLater())).isFalse();
        }
    }

    @Test
    void eachWaitEndsAtItsOwnTimeInWhateverOrderTheyCame() {
        try (var cluster = new FakeCluster(1);
                var connections = new Connections(FakeCluster.patient(cluster.addresses()), null)) {
            cluster.node(0).deed = FakeNode.Deed.BE_SILENT;
            var pipe = pipe(cluster, connections);
            long now = System.nanoTime();
            var ends = new ArrayList<CompletableFuture<GetStateResponse>>();
            for (int minutes : new int[] {3, 1, 2}) {
                var end = new CompletableFuture<GetStateResponse>();
                ends.add(end);
                assertThat(pipe.take(GET, Duration.ofMinutes(minutes), hearer(end)))
                        .isTrue();
            }

            var endedAfterEach = new ArrayList<Long>();
            for (int minutes = 0; minutes <= 3; minutes++) {
                pipe.expire(now + Duration.ofMinutes(minutes).plus(LONG).toNanos());
                endedAfterEach.add(
                        ends.stream().filter(CompletableFuture::isDone).count());
            }

            assertThat(endedAfterEach).containsExactly(0L, 1L, 2L, 3L);
        }
    }

    private static long muchLater() {
        return System.nanoTime() + MultiplexedStream.IDLE_MAX.toNanos() * 2;
    }

    private static MultiplexedStream<GetStateRequest, GetStateResponse, ?, ?> pipe(
            FakeCluster cluster, Connections connections) {
        var channel = connections.to(NodeAddress.parse(cluster.node(0).address()));
        return new MultiplexedStream<>(StreamKind.READS, channel, Runnable::run, time -> {});
    }

    private static UnaryCall.ResponseListener<GetStateResponse> hearer(CompletableFuture<GetStateResponse> heard) {
        return new UnaryCall.ResponseListener<>() {
            @Override
            public void onResponse(GetStateResponse answer) {
                heard.complete(answer);
            }

            @Override
            public void failed(AttemptFailure verdict) {
                heard.completeExceptionally(new AssertionError(verdict));
            }
        };
    }

    @Test
    void whatWasUnderWayWhenTheNodeDiedIsReadFromTheOther() {
        try (var cluster = new FakeCluster(2);
                var client = cluster.connectForBursts()) {
            cluster.lead(cluster.node(0));
            client.put("ada", "task", VALUE);
            cluster.node(0).deed = FakeNode.Deed.BE_SILENT;
            var underWay = get(client, READS);
            cluster.node(1).deed = FakeNode.Deed.ANSWER;
            cluster.node(0).die();

            assertThat(all(underWay)).hasSize(READS).allMatch(entry -> VALUE.equals(entry.value()));
        }
    }

    @Test
    void aNodeThatDoesNotStreamIsAskedByCallsOfTheirOwn() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectForBursts()) {
            client.put("ada", "task", VALUE);
            cluster.node(0).reads().isUnknown = true;

            assertThat(all(get(client, READS))).hasSize(READS).allMatch(entry -> VALUE.equals(entry.value()));

            assertThat(cluster.node(0).reads().reads).hasValue(0);
        }
    }

    @Test
    void whoIsNotLetInHearsItAtOnce() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectForBursts()) {
            cluster.node(0).reads().refusal = FakeNode.error(ErrorCode.PERMISSION_DENIED, "you may not", Map.of());

            var ends = ends(get(client, READS));

            // A few went before there was company, by calls of their own.
            assertThat(ends)
                    .filteredOn(end -> end instanceof StatehouseException.Refused)
                    .hasSizeGreaterThan(READS / 2);
            assertThat(ends).noneMatch(StatehouseException.Unavailable.class::isInstance);
        }
    }

    @Test
    void whatIsNotAnsweredInTimeIsUnavailable() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connect(
                        o -> o.callTimeout(Duration.ofMillis(600)).tryTimeout(Duration.ofMillis(200)))) {
            cluster.node(0).deed = FakeNode.Deed.BE_SILENT;

            var ends = ends(get(client, 10));

            assertThat(ends).hasSize(10).allMatch(StatehouseException.Unavailable.class::isInstance);
        }
    }

    /** How each has failed; null where it has not. */
    private static List<@Nullable Throwable> ends(List<CompletableFuture<Entry>> reads) {
        var ends = new ArrayList<@Nullable Throwable>();
        for (var read : reads) {
            Throwable failure = read.handle((entry, thrown) -> thrown).join();
            ends.add(failure instanceof CompletionException ? failure.getCause() : failure);
        }
        return ends;
    }

    private static List<CompletableFuture<Entry>> get(StatehouseClient client, int times) {
        var reads = new ArrayList<CompletableFuture<Entry>>();
        for (int i = 0; i < times; i++) {
            reads.add(client.getAsync("ada", "task"));
        }
        return reads;
    }

    private static List<Entry> all(List<CompletableFuture<Entry>> reads) {
        return reads.stream().map(CompletableFuture::join).toList();
    }
}
