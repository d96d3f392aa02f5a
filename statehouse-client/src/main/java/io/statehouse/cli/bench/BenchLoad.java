package io.statehouse.cli.bench;

import io.statehouse.cli.load.LoadGenerator;
import io.statehouse.cli.load.LongestGap;
import io.statehouse.cli.load.Tally;
import io.statehouse.cli.load.Window;
import io.statehouse.client.Json;
import io.statehouse.client.Read;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** Runs the reads and writes of {@code bench} and collects their results. */
final class BenchLoad {
    private static final int VALUES = 64;

    /** Time to wait for the last operations, in addition to the call timeout. */
    private static final Duration DRAIN_GRACE = Duration.ofSeconds(5);

    private final List<StatehouseClient> clients;
    private final BenchPlan plan;
    private final Read freshness;
    private final List<Json> values;
    private final SplittableRandom seeds;
    private final Window window;
    private final Tally reads;
    private final Tally writes;
    private final LongestGap writeGap;
    private final LongAdder readsOfNothing = new LongAdder();

    /** The warm-up period starts at construction. */
    BenchLoad(List<StatehouseClient> clients, BenchPlan plan, Read freshness) {
        this.clients = List.copyOf(clients);
        this.plan = plan;
        this.freshness = freshness;
        this.seeds = new SplittableRandom(plan.seed());
        this.values = values(plan);
        this.window = Window.after(plan.warmup(), plan.duration());
        this.reads = new Tally(window);
        this.writes = new Tally(window);
        this.writeGap = new LongestGap(window);
    }

    // Random contents, so that compression does not distort the results.
    private static List<Json> values(BenchPlan plan) {
        var random = new SplittableRandom(plan.seed());
        return random.ints(VALUES)
                .mapToObj(seed -> {
                    var text = new StringBuilder("{\"d\":\"");
                    new SplittableRandom(seed)
                            .ints(plan.valueBytes() - BenchPlan.VALUE_BYTES_MIN, 'a', 'z' + 1)
                            .forEach(text::appendCodePoint);
                    return Json.parse(text.append("\"}").toString());
                })
                .toList();
    }

    /** Runs the plan and returns when the last operation has finished. */
    BenchLoad run() throws InterruptedException {
        CompletableFuture<Void> load = switch (plan.mode()) {
            case CLOSED ->
                LoadGenerator.closedLoop(
                        IntStream.range(0, plan.concurrency())
                                .mapToObj(this::caller)
                                .toList(),
                        window::hasEnded);
            case OPEN ->
                LoadGenerator.openLoop(
                        (double) plan.rate(),
                        plan.concurrency(),
                        window.end(),
                        due -> caller((int) (due & Integer.MAX_VALUE)).accept(due));
        };
        long timeout = window.end()
                - System.nanoTime()
                + DRAIN_GRACE.toNanos()
                + clients.get(0).options().callTimeout().toNanos();
        try {
            load.get(timeout, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException("operations are still in flight long after their timeout", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the load generator itself failed", e.getCause());
        }
        return this;
    }

    private LongConsumer caller(int number) {
        StatehouseClient client = clients.get(number % clients.size());
        SplittableRandom random;
        synchronized (seeds) {
            random = seeds.split();
        }
        return began -> {
            boolean isRead = random.nextDouble() < plan.readRatio();
            StateKey key = StateKey.of("bench-" + random.nextInt(plan.agents()), "key-" + random.nextInt(plan.keys()));
            if (isRead) {
                reads.measure(began, () -> read(client, key, began));
            } else if (writes.measure(began, () -> write(client, key, values.get(random.nextInt(VALUES))))) {
                writeGap.succeeded(System.nanoTime());
            }
        };
    }

    private int read(StatehouseClient client, StateKey key, long began) {
        if (!client.getAsync(key, freshness).join().exists() && window.contains(began)) {
            readsOfNothing.increment();
        }
        return 1;
    }

    private static int write(StatehouseClient client, StateKey key, Json value) {
        return client.putAsync(key.agentId(), key.key(), value)
                .join()
                .versions()
                .size();
    }

    double seconds() {
        return window.seconds();
    }

    Tally reads() {
        return reads;
    }

    Tally writes() {
        return writes;
    }

    long readsOfNothing() {
        return readsOfNothing.sum();
    }

    LongestGap.Gap writeGap() {
        return writeGap.longestToEnd();
    }
}
