package io.statehouse.cluster.bench.overload;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Sets and lifts a hold about once a second, and checks that one long payment keeps its claim and its run. */
final class Operator implements AutoCloseable {
    private static final String INVOICE = "slow";

    private final AtomicLong slowestHoldMillis = new AtomicLong();
    private final AtomicInteger lapses = new AtomicInteger();
    private final StatehouseClient client;
    private final Thread thread;
    private volatile boolean isOver;

    Operator(ClientOptions options, Payments worker) {
        client = StatehouseClient.connect(options);
        thread = Thread.ofPlatform().daemon().start(() -> {
            if (worker.run(INVOICE, this::watch) != Payments.Ending.COMPLETED) {
                lapses.incrementAndGet();
            }
        });
    }

    /** Returns the longest time that a hold has taken since the last call. */
    long takeSlowestHoldMillis() {
        return slowestHoldMillis.getAndSet(0);
    }

    /** Returns how often the long payment's claim or run was found to have lapsed since the last call. */
    int takeLapses() {
        return lapses.getAndSet(0);
    }

    int unknownOutcomes() {
        return client.agentLayer().tools("").list("ambiguous").size();
    }

    private void watch() {
        while (!isOver) {
            Await.pause(Duration.ofSeconds(1));
            try {
                hold();
                Json runs = client.agentLayer().query("runs.list", Map.of("session_id", INVOICE));
                Json call = client.agentLayer().tools("").get(Payments.TOOL + "/" + INVOICE);
                if (!List.of(runs, call).stream().allMatch(one -> one.text().contains("\"status\":\"running\""))) {
                    lapses.incrementAndGet();
                }
            } catch (StatehouseException ignored) {
                // A hold that failed has counted with its whole timeout.
            }
        }
    }

    private void hold() {
        Map<String, String> hold = Map.of("scope", "tool:other");
        long began = System.nanoTime();
        try {
            var _ = client.agentLayer().execute("holds.set", hold);
        } finally {
            slowestHoldMillis.accumulateAndGet((System.nanoTime() - began) / 1_000_000, Math::max);
        }
        var unusedLift = client.agentLayer().execute("holds.lift", hold);
    }

    @Override
    public void close() {
        isOver = true;
        Await.end(thread);
        client.close();
    }
}
