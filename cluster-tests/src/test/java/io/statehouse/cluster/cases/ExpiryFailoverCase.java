package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.statemachine.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills the leader of three real nodes while it removes idle conversations. */
@Tag("cluster")
class ExpiryFailoverCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** In the order of the sweep, which takes two commits for each. */
    private static final List<String> IDLE =
            IntStream.range(100, 400).mapToObj(number -> "idle-" + number).toList();

    @Test
    void nextLeaderFinishesTheSweepAndKeepsAnUnfinishedRun() {
        try (var cluster = ProcessCluster.start("expiry-failover");
                var connection = cluster.client()) {
            StatehouseClient client = connection.withTimeout(TIMEOUT);
            await().atMost(TIMEOUT)
                    .until(() -> client.admin().clusterStatus().featureLevel() >= FeatureLevel.IDLE_EXPIRY);
            IDLE.forEach(id -> converse(client, id));
            converse(client, "busy");
            Json _ = client.agentLayer()
                    .execute(
                            "runs.acquire",
                            Map.of(
                                    "session_id",
                                    "busy",
                                    "id",
                                    "run",
                                    "mode",
                                    "new",
                                    "agent",
                                    "a",
                                    "worker",
                                    "w",
                                    "invocation",
                                    "i",
                                    "lease_ms",
                                    10_000));
            List<String> busy = keys(client, "busy");
            NodeProcess leader = cluster.awaitLeader();

            client.history().setRetention("default", RetentionPolicy.NONE.idle(Duration.ofMillis(1)));
            await().atMost(TIMEOUT).until(() -> !keys(client, IDLE.getFirst()).contains("session"));
            leader.kill();

            assertThat(keys(client, IDLE.getLast()))
                    .as("left for the next leader")
                    .isNotEmpty();
            await().atMost(TIMEOUT)
                    .until(() -> IDLE.reversed().stream()
                            .allMatch(id -> keys(client, id).isEmpty()));
            assertThat(keys(client, "busy")).contains("session", "span").isEqualTo(busy);

            client.history().setRetention("default", RetentionPolicy.NONE);
            converse(client, IDLE.getFirst());
            assertThat(client.agentLayer()
                            .query("events.totals", Map.of("id", IDLE.getFirst()))
                            .toMap()
                            .get("events"))
                    .as("events of a user who returned")
                    .isEqualTo(1L);

            cluster.startAll();
            cluster.awaitCaughtUp();
            assertThat(cluster.nodes())
                    .allMatch(node -> client.admin()
                            .verify(node.directApi(), 0, (done, all) -> {})
                            .intact());
        }
    }

    /** Records one event, and stores one message as the OpenAI Agents adapter for JavaScript does. */
    private static void converse(StatehouseClient client, String id) {
        var events = List.of(Map.of("key", "hello", "type", "user_message"));
        Json _ = client.agentLayer()
                .execute("events.record", Map.of("session_id", id, "create", Map.of(), "events", events));
        client.commit(Commit.builder()
                .put(id, "span", Json.parse("{\"first\":1,\"next\":2}"))
                .put(id, "items/0000000000000000001", Json.of(Map.of("role", "user", "content", "hi")))
                .build());
    }

    /** Returns the keys of a conversation's session and thread. */
    private static List<String> keys(StatehouseClient client, String id) {
        return List.of("@events:" + id, id).stream()
                .flatMap(agent -> client.keys(Range.of(agent)).stream())
                .toList();
    }
}
