package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Json;
import io.statehouse.client.Replay;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.Transport;
import io.statehouse.node.EmbeddedCluster;
import io.statehouse.node.EmbeddedStatehouse;
import io.statehouse.statemachine.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InProcessTest {
    private static final Duration BRIEF = Duration.ofMillis(500);
    private static final int MANY = 200;

    @Test
    void aClientInTheSameJvmReachesTheNode() {
        try (EmbeddedStatehouse node = EmbeddedStatehouse.inMemory();
                StatehouseClient client = StatehouseClient.connect(inProcess(node.address()))) {
            List<CompletableFuture<CommitResult>> puts = IntStream.range(0, MANY)
                    .mapToObj(i -> client.putAsync("ada", "k" + i, Json.of(i)))
                    .toList();
            puts.forEach(CompletableFuture::join);

            assertThat(client.get("ada", "k7").require()).isEqualTo(Json.of(7));
            assertThat(events(client)).isEqualTo(MANY);
        }
    }

    @Test
    void whatHangsOnAnAnswerKeepsNoThreadOfTheNode() {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        try (EmbeddedStatehouse node = EmbeddedStatehouse.inMemory();
                StatehouseClient client = StatehouseClient.connect(inProcess(node.address()))) {
            Json _ = client.agentLayer().execute("events.create_session", Map.of("id", "s"));
            CompletableFuture.allOf(IntStream.range(0, MANY)
                            .mapToObj(i -> client.agentLayer()
                                    .executeAsync("id-" + i, "events.append", Map.of("session_id", "s", "type", "t"))
                                    .thenRun(() ->
                                            threads.add(Thread.currentThread().getName())))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }

        threads.remove(Thread.currentThread().getName());
        assertThat(threads).isNotEmpty().allMatch(name -> name.startsWith("statehouse-client-"));
    }

    @Test
    void oneThatIsNotThereByThatNameIsNotReached() {
        try (EmbeddedStatehouse node = EmbeddedStatehouse.inMemory()) {
            // There is a socket by this name, and no node in this JVM.
            String other = node.address().replace("127.0.0.1", "localhost");
            try (StatehouseClient client =
                    StatehouseClient.connect(inProcess(other).callTimeout(BRIEF))) {
                assertThatExceptionOfType(StatehouseException.Unavailable.class)
                        .isThrownBy(() -> client.get("ada", "k"));
            }
        }
    }

    @Test
    void whatIsTooLargeIsRefusedAsByASocket() {
        String large = "k".repeat(Limits.DEFAULT.keyBytesMax() + 1);
        try (EmbeddedStatehouse node = EmbeddedStatehouse.inMemory();
                StatehouseClient client = StatehouseClient.connect(inProcess(node.address()));
                StatehouseClient bySocket = StatehouseClient.connect(node.address())) {
            StatehouseException.Refused refused = refusal(client, large);

            assertThat(refused.limit())
                    .isNotNull()
                    .isEqualTo(refusal(bySocket, large).limit());
            assertThat(events(client)).isZero();
        }
    }

    @Tag("cluster")
    @Test
    void anotherNodeIsAskedWhenTheLeaderHasGone() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start();
                StatehouseClient client = StatehouseClient.connect(inProcess(cluster.addresses()))) {
            client.put("ada", "k", Json.of(1));
            cluster.stop(cluster.leader());

            client.put("ada", "k", Json.of(2));

            assertThat(client.get("ada", "k").require()).isEqualTo(Json.of(2));
        }
    }

    /** Whatever a caller does there would keep the next entry waiting. */
    @Tag("cluster")
    @Test
    void noCallbackRunsOnTheThreadThatAppliesEntries() {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        try (EmbeddedCluster cluster = EmbeddedCluster.start();
                StatehouseClient client = StatehouseClient.connect(inProcess(cluster.addresses()), Runnable::run)) {
            for (int i = 0; i < MANY; i++) {
                client.putAsync("ada", "k", Json.of(i))
                        .thenRun(() -> threads.add(Thread.currentThread().getName()))
                        .join();
            }
        }

        assertThat(threads).isNotEmpty().noneMatch(name -> name.contains("StateMachineUpdater"));
    }

    private static StatehouseException.Refused refusal(StatehouseClient client, String key) {
        try {
            client.put("ada", key, Json.of(1));
        } catch (StatehouseException.Refused e) {
            return e;
        }
        throw new AssertionError("a key that is too long was taken");
    }

    private static int events(StatehouseClient client) {
        int events = 0;
        try (Replay replay = client.replay(ReplayQuery.of("ada"))) {
            for (; replay.hasNext(); replay.next()) {
                events++;
            }
        }
        return events;
    }

    private static ClientOptions inProcess(String addresses) {
        return ClientOptions.of(addresses).transport(Transport.IN_PROCESS);
    }
}
