package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.Transport;
import io.statehouse.node.EmbeddedCluster;
import io.statehouse.node.EmbeddedStatehouse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node keeps of the state of a session is never older than what was acknowledged before it was asked. */
class SessionStateTest {
    private static final int ROUNDS = 50;

    private static ClientOptions inProcess(String addresses) {
        return ClientOptions.of(addresses).transport(Transport.IN_PROCESS);
    }

    private static void begin(StatehouseClient client, String id) {
        Json _ = client.agentLayer().execute("events.create_session", Map.of("id", id));
    }

    private static void append(StatehouseClient client, String id, Object payload) {
        Json _ = client.agentLayer()
                .execute("events.append", Map.of("session_id", id, "type", "custom", "payload", payload));
    }

    private static Map<?, ?> state(StatehouseClient client, String id) {
        return client.agentLayer().query("events.state", Map.of("id", id)).toMap();
    }

    @Test
    void everyWriteToASessionIsSeenAndNoOtherChangesIt() {
        try (EmbeddedStatehouse node = EmbeddedStatehouse.inMemory();
                StatehouseClient client = StatehouseClient.connect(inProcess(node.address()))) {
            begin(client, "s");
            begin(client, "other");
            append(client, "s", "first");
            Map<?, ?> first = state(client, "s");
            assertThat(first.get("data")).isEqualTo(Map.of("custom", "first"));
            assertThat(state(client, "s")).isEqualTo(first);

            append(client, "other", "elsewhere");
            assertThat(state(client, "s")).isEqualTo(first);

            append(client, "s", "second");
            assertThat(state(client, "s").get("data")).isEqualTo(Map.of("custom", "second"));

            // Nothing keeps a writer of the namespace from this.
            client.put("@events:s", "latest/custom", Json.of("third"));
            assertThat(state(client, "s").get("data")).isEqualTo(Map.of("custom", "third"));

            Json _ = client.agentLayer().execute("events.delete_session", Map.of("id", "s"));
            assertThatExceptionOfType(StatehouseException.Refused.class).isThrownBy(() -> state(client, "s"));
        }
    }

    @Tag("cluster")
    @Test
    void eachMemberOfAClusterTellsWhatWasAppendedBefore() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start();
                StatehouseClient writer = StatehouseClient.connect(inProcess(cluster.addresses()))) {
            List<StatehouseClient> readers = new ArrayList<>();
            for (String address : cluster.addresses().split(",", -1)) {
                readers.add(StatehouseClient.connect(inProcess(address)));
            }
            begin(writer, "s");

            for (long events = 1; events <= ROUNDS; events++) {
                append(writer, "s", events);
                for (StatehouseClient reader : readers) {
                    assertThat(state(reader, "s").get("version")).isEqualTo(events);
                }
            }
            readers.forEach(StatehouseClient::close);
        }
    }

    @Test
    void aCallerOnAVirtualThreadIsAnsweredAlike() throws ExecutionException, InterruptedException {
        try (EmbeddedStatehouse node = EmbeddedStatehouse.inMemory();
                StatehouseClient client = StatehouseClient.connect(inProcess(node.address()));
                ExecutorService agents = Executors.newVirtualThreadPerTaskExecutor()) {
            begin(client, "s");
            append(client, "s", 1);

            Map<?, ?> state = agents.submit(() -> state(client, "s")).get();

            assertThat(state).isEqualTo(state(client, "s"));
        }
    }
}
