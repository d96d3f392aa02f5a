package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.statehouse.proto.v1.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("cluster")
class ClientFailoverTest {
    private static final Json VALUE = Json.of(Map.of("n", 1));

    @Test
    void nodeThatIsNotReadyDoesNotHideAnUnlistedLeader() {
        try (var cluster = new FakeCluster(3);
                var client = cluster.connect(options ->
                        options.endpoints(options.endpoints().subList(0, 2)).memberDiscovery(false))) {
            cluster.lead(cluster.node(2));
            cluster.node(0).deed = FakeNode.Deed.NOT_READY;

            client.put("ada", "task", VALUE);

            assertThat(cluster.node(2).commitIds).hasSize(1);
        }
    }

    @Test
    void aHintIsFollowedAndTheLeaderRemembered() {
        try (var cluster = new FakeCluster(3);
                var client = cluster.connect()) {
            cluster.lead(cluster.node(2));

            client.put("ada", "task", VALUE);
            client.put("ada", "task", VALUE);

            assertThat(cluster.node(2).commitIds).hasSize(2);
            assertThat(cluster.node(0).commitIds.size()
                            + cluster.node(1).commitIds.size())
                    .isEqualTo(1);
        }
    }

    @Test
    void aHintToAnEndpointNobodyConfiguredIsFollowed() {
        try (var cluster = new FakeCluster(2);
                var client =
                        cluster.connect(o -> o.endpoints(List.of(cluster.node(0).address())))) {
            cluster.lead(cluster.node(1));

            client.put("ada", "task", VALUE);

            assertThat(cluster.node(1).commitIds).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:1", "no-such-host.invalid:1"})
    void theLeaderIsFoundAmongTheEndpointsWhenItsHintLeadsNowhere(String unknownHere) {
        try (var cluster = new FakeCluster(3);
                var client = cluster.connect()) {
            cluster.lead(cluster.node(2));
            cluster.node(0).leader = unknownHere;
            cluster.node(1).leader = unknownHere;

            for (int i = 0; i < 5; i++) {
                client.put("ada", "task", VALUE);
            }

            assertThat(cluster.node(2).commitIds).hasSize(5);
            assertThat(cluster.node(0).commitIds.size()
                            + cluster.node(1).commitIds.size())
                    .isLessThanOrEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:1", "no-such-host.invalid:1"})
    void aHintThatLeadsNowhereFromHereMakesTheClientAskForForwarding(String unknownHere) {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connect()) {
            cluster.node(0).deed = FakeNode.Deed.NAME_LEADER;
            cluster.node(0).leader = unknownHere;

            client.put("ada", "task", VALUE);
            client.put("ada", "task", VALUE);

            assertThat(cluster.state().applied()).hasSize(2);
            assertThat(cluster.node(0).commitIds).hasSize(3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesAreForwardedToALeaderThatThisClientNoLongerReaches(boolean isSilent) {
        try (var cluster = new FakeCluster(2);
                var client =
                        cluster.connect(o -> o.endpoints(List.of(cluster.node(0).address())))) {
            cluster.lead(cluster.node(1));
            client.put("ada", "task", VALUE);
            if (isSilent) {
                cluster.node(1).deed = FakeNode.Deed.BE_SILENT;
            } else {
                cluster.node(1).die();
            }

            client.put("ada", "task", VALUE);
            CommitResult later = client.put("ada", "task", VALUE);

            assertThat(cluster.state().applied()).hasSize(3);
            assertThat(cluster.node(1).commitIds).doesNotContain(later.transactionId());
        }
    }

    @Test
    void unavailableTellsWhetherANodeResponded() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connect()) {
            client.put("ada", "task", VALUE);
            cluster.node(0).deed = FakeNode.Deed.NOT_READY;

            assertThatThrownBy(() -> client.withTimeout(Duration.ofSeconds(2)).get("ada", "task"))
                    .isInstanceOfSatisfying(
                            StatehouseException.Unavailable.class,
                            failure -> assertThat(failure.hasNodeResponded()).isTrue());
        }
    }

    @Test
    void aCommitWhoseLeaderDiesBeforeAnsweringIsAppliedOnceAndAnsweredByAnother() {
        try (var cluster = new FakeCluster(3);
                var client = cluster.connect()) {
            FakeNode dying = cluster.node(0);
            dying.deed = FakeNode.Deed.DO_AND_DIE;
            cluster.node(1).deed = FakeNode.Deed.NOT_READY;
            cluster.node(1).commitIds.clear();
            CompletableFuture<Void> elected = CompletableFuture.runAsync(() -> {
                await().until(() ->
                        !dying.isRunning() && !cluster.node(1).commitIds.isEmpty());
                cluster.node(1).deed = FakeNode.Deed.ANSWER;
            });
            cluster.node(2).deed = FakeNode.Deed.NOT_READY;

            CommitResult result = client.put("ada", "task", VALUE);
            elected.join();

            assertThat(result.replayed()).isTrue();
            assertThat(result.commitTs()).isEqualTo(1);
            assertThat(cluster.state().applied()).hasSize(1);
            assertThat(dying.commitIds).containsExactly(result.transactionId());
            assertThat(cluster.node(1).commitIds).containsOnly(result.transactionId());
        }
    }

    @Test
    void withEveryEndpointDownAWriteIsCertainlyNotAppliedAndEndsWithinItsTime() throws IOException {
        try (var client = StatehouseClient.connect(
                ClientOptions.of(closedAddress() + "," + closedAddress()).callTimeout(Duration.ofMillis(800)))) {
            assertThatThrownBy(() -> client.put("ada", "task", VALUE))
                    .isInstanceOf(StatehouseException.Unavailable.class)
                    .hasMessageContaining("no response within 800 ms");
        }
    }

    @Test
    void anEndpointThatAcceptsAndNeverSpeaksDoesNotEatTheWholeCall() throws IOException {
        try (var hole = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var cluster = new FakeCluster(1);
                var client = cluster.connect(o -> o.endpoints(List.of(
                                "127.0.0.1:" + hole.getLocalPort(),
                                cluster.node(0).address()))
                        .tryTimeout(Duration.ofMillis(200)))) {
            CommitResult result = client.put("ada", "task", VALUE);

            assertThat(result.commitTs()).isEqualTo(1);
        }
    }

    @Test
    void aSilentNodeIsLeftAndTheSameIdSentToAnother() {
        try (var cluster = new FakeCluster(2);
                var client = cluster.connectAndWait(o -> o.tryTimeout(Duration.ofMillis(300)))) {
            cluster.node(0).deed = FakeNode.Deed.DO_AND_BE_SILENT;

            CommitResult result = client.put("ada", "task", VALUE);

            assertThat(result.replayed()).isTrue();
            assertThat(cluster.state().applied()).hasSize(1);
            assertThat(cluster.node(1).commitIds).containsExactly(result.transactionId());
        }
    }

    @Test
    void aCommitThatWasSentAndNeverAnsweredHasAnUnknownOutcomeThatResolveEnds() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectAndWait(
                        o -> o.callTimeout(Duration.ofMillis(900)).tryTimeout(Duration.ofMillis(300)))) {
            cluster.node(0).deed = FakeNode.Deed.DO_AND_BE_SILENT;

            var unknown = catchThrowableOfType(
                    StatehouseException.OutcomeUnknown.class, () -> client.put("ada", "task", VALUE));
            cluster.node(0).deed = FakeNode.Deed.ANSWER;
            TransactionFate fate = client.resolve(unknown.transactionId());

            assertThat(fate.status()).isEqualTo(TransactionFate.Status.COMMITTED);
            assertThat(fate.result()).isNotNull();
            assertThat(cluster.node(0).commitIds).containsOnly(unknown.transactionId());
        }
    }

    @Test
    void aResolvedIdThatHadNoOutcomeIsAbortedAndALateCommitOfItRefused() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connect()) {
            String id = client.newTransactionId();

            TransactionFate fate = client.resolve(id);
            var refused = catchThrowableOfType(
                    StatehouseException.Refused.class,
                    () -> client.commit(
                            Commit.builder().id(id).put("ada", "task", VALUE).build()));

            assertThat(fate.status()).isEqualTo(TransactionFate.Status.ABORTED);
            assertThat(refused.code()).isEqualTo(RefusalCode.TRANSACTION_ABORTED);
            assertThat(client.transaction(id).status()).isEqualTo(TransactionFate.Status.ABORTED);
        }
    }

    @Test
    void aRefusalOfALaterTryDoesNotDenyAnEarlierOne() {
        try (var cluster = new FakeCluster(2);
                var client = cluster.connect()) {
            cluster.node(0).deed = FakeNode.Deed.DO_AND_DIE;
            cluster.node(1).deed = FakeNode.Deed.FAIL;
            cluster.node(1).failure =
                    FakeNode.error(ErrorCode.LIMIT_EXCEEDED, "too large", Map.of("limit", "valueBytesMax"));

            assertThatThrownBy(() -> client.put("ada", "task", VALUE))
                    .isInstanceOf(StatehouseException.OutcomeUnknown.class)
                    .hasMessageContaining("too large");
        }
    }

    @Test
    void aConflictIsTheLastWordEvenAfterADoubtfulTry() {
        try (var cluster = new FakeCluster(2);
                var client = cluster.connect()) {
            cluster.node(0).deed = FakeNode.Deed.FAIL;
            cluster.node(0).failure = Status.UNAVAILABLE.asRuntimeException();
            cluster.node(1).deed = FakeNode.Deed.FAIL;
            cluster.node(1).failure =
                    FakeNode.error(ErrorCode.CONFLICT, "changed", Map.of("key", "task", "current_version", "7"));

            var refused =
                    catchThrowableOfType(StatehouseException.Refused.class, () -> client.put("ada", "task", VALUE));

            assertThat(refused.code()).isEqualTo(RefusalCode.CONFLICT);
            assertThat(refused.currentVersion()).isEqualTo(7);
        }
    }

    @Test
    void aRefusalIsNotTriedAgain() {
        try (var cluster = new FakeCluster(3);
                var client = cluster.connect()) {
            for (int i = 0; i < 3; i++) {
                cluster.node(i).deed = FakeNode.Deed.FAIL;
                cluster.node(i).failure =
                        FakeNode.error(ErrorCode.INVALID_REQUEST, "agent_id is empty", Map.of("field", "agent_id"));
            }

            var refused = catchThrowableOfType(StatehouseException.Refused.class, () -> client.put("", "task", VALUE));

            assertThat(refused.field()).isEqualTo("agent_id");
            assertThat(cluster.node(0).commitIds.size()
                            + cluster.node(1).commitIds.size()
                            + cluster.node(2).commitIds.size())
                    .isEqualTo(1);
        }
    }

    @Test
    void aDeadlineOfOneMillisecondIsKept() {
        try (var cluster = new FakeCluster(1);
                var client =
                        cluster.connect(o -> o.callTimeout(Duration.ofHours(1)).tryTimeout(Duration.ofHours(1)))) {
            cluster.node(0).deed = FakeNode.Deed.BE_SILENT;

            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(1)).get("ada", "task"))
                    .isInstanceOf(StatehouseException.Unavailable.class);
        }
    }

    /** It asserts a time, which a busy machine may exceed. */
    @Test
    void aNodeThatComesBackIsUsedAtOnceAndNotAfterGrpcsOwnBackoff() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connect()) {
            // The quickest of several, since a busy machine may hold up any one; gRPC's own wait holds up all of them.
            Duration quickest = IntStream.range(0, 3)
                    .mapToObj(round -> untilUsedAgain(cluster.node(0), client))
                    .min(Comparator.naturalOrder())
                    .orElseThrow();

            assertThat(quickest).isLessThan(Duration.ofMillis(600));
        }
    }

    private static Duration untilUsedAgain(FakeNode node, StatehouseClient client) {
        client.put("ada", "task", VALUE);
        node.close();
        // A failed connect; gRPC itself would wait 0.8 to 1.2 seconds before the next.
        assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(50)).put("ada", "task", VALUE))
                .isInstanceOf(StatehouseException.class);
        node.restart();
        long start = System.nanoTime();
        client.put("ada", "task", VALUE);
        return since(start);
    }

    @Test
    void anOverloadedServerIsLeftAloneForAsLongAsItAsks() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectAndWait(o -> o.callTimeout(Duration.ofSeconds(60)))) {
            FakeNode node = cluster.node(0);
            node.failure = FakeNode.error(ErrorCode.OVERLOADED, "too much to do", Map.of("retry_after_ms", "300"));
            node.deed = FakeNode.Deed.FAIL;
            long began = System.nanoTime();

            var put = CompletableFuture.runAsync(() -> client.put("ada", "task", VALUE));
            await().atMost(Duration.ofSeconds(50)).until(() -> node.commitIds.size() >= 3);
            node.deed = FakeNode.Deed.ANSWER;
            put.join();

            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(300).multipliedBy(node.commitIds.size() - 1));
        }
    }

    @Test
    void aShedWriteThatMayHaveBeenAppliedUsesItsWholeTimeout() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connectAndWait(o -> o.callTimeout(Duration.ofSeconds(5)))) {
            FakeNode node = cluster.node(0);
            node.failure = FakeNode.error(ErrorCode.OUTCOME_UNKNOWN, "no longer the leader", Map.of());
            node.deed = FakeNode.Deed.FAIL;

            var put = CompletableFuture.runAsync(() -> client.put("ada", "task", VALUE));
            await().until(() -> node.commitIds.size() >= 2);
            node.failure = FakeNode.error(
                    ErrorCode.OVERLOADED, "busy", Map.of("limit", "newWorkWaitMillisMax", "retry_after_ms", "1"));

            assertThatThrownBy(put::join)
                    .cause()
                    .isInstanceOf(StatehouseException.OutcomeUnknown.class)
                    .hasMessageContaining("no response within 5000 ms");
        }
    }

    @Test
    void aTransferToAnyoneIsNotRepeatedWhenItMayHaveBeenDone() {
        try (var cluster = new FakeCluster(2);
                var client = cluster.connect()) {
            cluster.node(0).deed = FakeNode.Deed.DO_AND_DIE;
            cluster.node(1).deed = FakeNode.Deed.ANSWER;

            assertThatThrownBy(() -> client.admin().transferLeadership(""))
                    .isInstanceOf(StatehouseException.Unavailable.class)
                    .hasMessageContaining("might be applied twice");

            assertThat(cluster.node(1).calls).isEmpty();
            assertThat(client.admin().transferLeadership("n3")).isEqualTo("n3");
        }
    }

    @Test
    void cancellingAFutureEndsItsCall() {
        try (var cluster = new FakeCluster(1);
                var client = cluster.connect()) {
            cluster.node(0).deed = FakeNode.Deed.BE_SILENT;
            CompletableFuture<Entry> answer = client.getAsync("ada", "task");
            await().until(() -> !cluster.node(0).calls.isEmpty());

            answer.cancel(true);
            cluster.node(0).deed = FakeNode.Deed.ANSWER;

            assertThat(client.get("ada", "task").exists()).isFalse();
            assertThat(cluster.node(0).calls).hasSize(2);
        }
    }

    /** As by a web server whose visitors leave. */
    @Test
    void aLeaderWhoseCallersLeaveIsStillTheLeader() throws Exception {
        BlockingQueue<String> left = new LinkedBlockingQueue<>();
        CallObserver observer = new CallObserver() {
            @Override
            public void tryEnded(Try tried) {
                if (tried.status().equals("CANCELLED")) {
                    left.add(tried.call());
                }
            }
        };
        ExecutorService hearing = Executors.newSingleThreadExecutor();
        try (var cluster = new FakeCluster(2);
                var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.addresses()).observer(observer), hearing)) {
            Watch watch = client.watch(WatchQuery.of("ada"));
            int place = cluster.node(0).watches().watches.isEmpty() ? 1 : 0;
            FakeNode leader = cluster.node(place);
            cluster.lead(leader);
            client.put("ada", "task", VALUE);
            int elsewhere = cluster.node(1 - place).commitIds.size();
            leader.deed = FakeNode.Deed.BE_SILENT;
            CompletableFuture<Entry> answer = client.getAsync("ada", "task");
            await().until(() -> leader.calls.contains("GetState"));

            for (Runnable leaving : List.<Runnable>of(() -> answer.cancel(true), watch::close)) {
                leaving.run();
                assertThat(left.poll(30, TimeUnit.SECONDS)).isNotNull();
                // By then the thread that has heard it is done with it.
                hearing.submit(() -> {}).get();
                cluster.lead(leader);
                client.put("ada", "task", VALUE);

                assertThat(cluster.node(1 - place).commitIds).hasSize(elsewhere);
            }
        } finally {
            hearing.shutdownNow();
        }
    }

    static String closedAddress() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
