package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Range;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.EmbeddedStatehouse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

    @ParameterizedTest
    @MethodSource("io.statehouse.cluster.release.Fixtures#all")
    void onlyConversationsExpire(Fixtures release, @TempDir Path directory) throws Exception {
        try (var node = EmbeddedStatehouse.at(release.unpack("stopped", directory));
                var client = StatehouseClient.connect(node.address())) {
            assertThat(client.namespaces()).containsAll(ADAPTERS);
            List<String> lasting =
                    keys(client).stream().filter(key -> key.matches(LASTING)).toList();

            // The recorded Python threads wait at interrupts, which would keep them.
            List<String[]> interrupts = keys(client).stream()
                    .filter(key -> key.endsWith("/-3"))
                    .map(key -> key.split(" ", 3))
                    .toList();
            assertThat(interrupts).extracting(key -> key[0]).contains("langgraph");
            interrupts.forEach(key -> client.inNamespace(key[0]).delete(key[1], key[2]));

            ADAPTERS.forEach(
                    name -> client.history().setRetention(name, RetentionPolicy.NONE.idle(Duration.ofMillis(1))));

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(keys(client)).isEqualTo(lasting));
        }
    }

    private static List<String> keys(StatehouseClient client) {
        return ADAPTERS.stream()
                .flatMap(name -> client.inNamespace(name).agents(Range.agents()).stream()
                        .flatMap(agent -> client.inNamespace(name).keys(Range.of(agent)).stream()
                                .map(key -> name + " " + agent + " " + key)))
                .toList();
    }
}
