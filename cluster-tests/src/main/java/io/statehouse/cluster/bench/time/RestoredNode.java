package io.statehouse.cluster.bench.time;

import io.statehouse.client.Replay;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.SingleNode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A node that was started on a store of one size. */
final class RestoredNode implements AutoCloseable {
    private static final double NANOS_PER_SECOND = 1e9;

    private final StoreContents contents;
    private final SingleNode node;
    private final StatehouseClient client;
    private final Map<String, Double> figures;
    private final AtomicLong commits;

    private RestoredNode(StoreContents contents, SingleNode node, Map<String, Double> figures) {
        this.contents = contents;
        this.node = node;
        this.client = node.client();
        this.figures = figures;
        this.commits = new AtomicLong(contents.events());
    }

    /** Creates the store if necessary, restores it, and starts a node on it. */
    static RestoredNode start(
            StoreContents contents, GrowthRun.Places places, String nodeFlags, Consumer<String> progress) {
        Path backup = places.stores().resolve("events-" + contents.events());
        LargeStore.make(backup, contents, progress);
        Path home = places.nodes().resolve("node-" + contents.events());
        Map<String, Double> figures = new LinkedHashMap<>();
        long began = System.nanoTime();
        LargeStore.restore(backup, home.resolve("n1"), "n1", contents);
        figures.put("restore from the backup, s", secondsSince(began));
        var node = SingleNode.in(home, Map.of("STATEHOUSE_JVM_OPTS", nodeFlags));
        try {
            began = System.nanoTime();
            node.found();
            figures.put("first start until ready, s", secondsSince(began));
            return new RestoredNode(contents, node, figures);
        } catch (RuntimeException | AssertionError e) {
            node.close();
            throw e;
        }
    }

    static double secondsSince(long began) {
        return (System.nanoTime() - began) / NANOS_PER_SECOND;
    }

    SingleNode node() {
        return node;
    }

    StatehouseClient client() {
        return client;
    }

    /** Returns the measurements of its start. */
    Map<String, Double> figures() {
        return figures;
    }

    StoreContents contents() {
        return contents;
    }

    /** How many events the store was restored with. */
    long eventsBefore() {
        return contents.events();
    }

    /** Returns the store's current number of commits, each with one event. */
    long commits() {
        return commits.get();
    }

    void committed(long commitTs) {
        commits.accumulateAndGet(commitTs, Math::max);
    }

    /**
     * Replays the query and requires the expected number of events, without which the rate is meaningless.
     *
     * @param each receives the running count
     */
    void replay(ReplayQuery query, long expected, LongConsumer each) {
        long events = 0;
        try (Replay replay = client.replay(query)) {
            while (replay.hasNext()) {
                replay.next();
                each.accept(++events);
            }
        }
        if (events != expected) {
            throw new IllegalStateException("a replay of " + events + " events where there are " + expected);
        }
    }

    @Override
    public void close() {
        client.close();
        node.close();
    }
}
