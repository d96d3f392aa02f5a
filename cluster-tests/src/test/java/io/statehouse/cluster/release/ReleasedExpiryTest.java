package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Range;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.EmbeddedStatehouse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that idle expiry recognizes the conversations that released adapters stored, and nothing else of theirs. */
@Tag("cluster")
class ReleasedExpiryTest {
    private static final List<String> ADAPTERS = List.of(
            "claude-agent",
            "google-adk",
            "langchain4j",
            "langgraph",
            "langgraph-js",
            "langgraph4j",
            "openai-agents",
            "openai-agents-js",
            "pydantic-ai",
            "rustic-ai",
            "spring-ai");

    /** Long-term stores, shared state, and the flags of indexes. */
    private static final String LASTING =
            "rustic-ai .*|(langgraph store|langgraph-js items) .*|google-adk shop (state|users/.*)|\\S+ (%index ready|index built)";

    /** The recorded graphs wait at an interrupt or a static breakpoint. */
    private static final String WAITING = "langgraph(-js|4j)? .*";

    @ParameterizedTest
    @MethodSource("io.statehouse.cluster.release.Fixtures#all")
    void onlyConversationsExpire(Fixtures release, @TempDir Path directory) throws Exception {
        try (var node = EmbeddedStatehouse.at(release.unpack("stopped", directory));
                var client = StatehouseClient.connect(node.address())) {
            assertThat(client.namespaces()).containsAll(ADAPTERS);
            List<String> lasting =
                    keys(client).stream().filter(key -> key.matches(LASTING)).toList();

            List<String> waiting = keys(client).stream()
                    .filter(key -> key.matches(WAITING) || key.matches(LASTING))
                    .toList();

            ADAPTERS.forEach(
                    name -> client.history().setRetention(name, RetentionPolicy.NONE.idle(Duration.ofMillis(1))));

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(keys(client)).isEqualTo(waiting));

            Stream.of("trip/1", "large").forEach(thread -> cancelRunOf(client, thread));

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(keys(client)).isEqualTo(lasting));
        }
    }

    private static void cancelRunOf(StatehouseClient client, String thread) {
        AgentClient agents = client.inNamespace("cancelled-runs").agentLayer();
        Map<String, Object> run = Map.of("session_id", thread, "id", "r");
        Map<String, Object> start = new HashMap<>(run);
        start.putAll(Map.of("mode", "new", "agent", "a", "worker", "w", "invocation", "i", "create", Map.of()));
        start.put("lease_ms", 60_000);
        agents.execute("runs.acquire", start);
        agents.execute("runs.cancel", run);
    }

    private static List<String> keys(StatehouseClient client) {
        return ADAPTERS.stream()
                .flatMap(name -> client.inNamespace(name).agents(Range.agents()).stream()
                        .flatMap(agent -> client.inNamespace(name).keys(Range.of(agent)).stream()
                                .map(key -> name + " " + agent + " " + key)))
                .toList();
    }
}
