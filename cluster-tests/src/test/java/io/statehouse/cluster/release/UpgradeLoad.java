package io.statehouse.cluster.release;

import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A writer that runs on the class path of any release. It prints the number of each round once all its writes are acknowledged, and
 * fails on the first error or stale read.
 */
final class UpgradeLoad {
    static final String ACKNOWLEDGED = "acknowledged ";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private UpgradeLoad() {}

    /** Takes the cluster's addresses, the name of the writer, and a file whose creation stops it. */
    public static void main(String[] arguments) {
        String writer = arguments[1];
        try (var client = StatehouseClient.connect(ClientOptions.of(arguments[0])
                .access(Access.fromEnvironment(System.getenv()))
                .callTimeout(TIMEOUT))) {
            client.agentLayer().execute("events.create_session", Map.of("id", writer));
            for (int round = 1; !Files.exists(Path.of(arguments[2])); round++) {
                write(client, writer, round);
                System.out.println(ACKNOWLEDGED + round);
            }
        }
    }

    private static void write(StatehouseClient client, String writer, int round) {
        client.commit(Commit.builder()
                .put(writer, "round/" + round, Json.of(round))
                .put(StateKey.of(writer, "expiring/" + round), Json.of(round), Duration.ofSeconds(1))
                .put(writer, "last", Json.of(round))
                .build());
        client.agentLayer().execute("events.append", Map.of("session_id", writer, "type", "custom", "payload", round));
        var _ = client.agentLayer().tools(writer).once(writer, Json.of(round), () -> Json.of("done"));
        long version = client.get(writer, "last").version();
        if (version != round) {
            throw new AssertionError("read version " + version + " after round " + round);
        }
    }
}
