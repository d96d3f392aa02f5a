package io.statehouse.client.runs;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.EmbeddedStatehouse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Named workers of the agent {@code support} in a new namespace. Their leases last until the test ends them. */
final class Workers implements AutoCloseable {
    private static final Duration LEASE = Duration.ofHours(1);

    /** The client of the test itself. */
    final StatehouseClient db;

    private final ClientOptions options;
    private final UnaryOperator<Recorder.Builder> settings;
    private final Map<String, StatehouseClient> clients = new HashMap<>();
    private final Map<String, Recorder> recorders = new HashMap<>();

    Workers(EmbeddedStatehouse node, UnaryOperator<Recorder.Builder> settings) {
        this.options = ClientOptions.of(node.address())
                .namespace("case-" + UUID.randomUUID())
                .callTimeout(Duration.ofMinutes(1));
        this.settings = settings;
        this.db = StatehouseClient.connect(options);
    }

    Recorder get(String name) {
        return recorders.computeIfAbsent(
                name,
                any -> settings.apply(Recorder.builder(client(name), "support").lease(LEASE))
                        .build());
    }

    /** Lets a worker's lease expire while it runs, as after a freeze. */
    void expireLease(String name) {
        String worker = Worker.of(client(name), LEASE).id;
        var _ = db.agentLayer().execute("runs.heartbeat", Map.of("worker", worker, "lease_ms", 1));
    }

    /** Ends a worker without releasing its runs. The next one with its name is another worker. */
    void kill(String name) {
        expireLease(name);
        client(name).close();
        clients.remove(name);
        recorders.remove(name);
    }

    private StatehouseClient client(String name) {
        return clients.computeIfAbsent(name, any -> StatehouseClient.connect(options));
    }

    @Override
    public void close() {
        try {
            // A retry thread that outlives its client would fail, and Awaitility reports that in an unrelated test.
            recorders.values().forEach(Recorder::close);
        } finally {
            clients.values().forEach(StatehouseClient::close);
            db.close();
        }
    }
}
