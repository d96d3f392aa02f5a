package io.statehouse.cluster.bench.time;

import io.statehouse.client.Json;
import io.statehouse.client.ReplayQuery;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Schedule;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Measures a node's replay of its whole store, and its restart after a kill. */
final class ReplayAndRestart {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double BYTES_PER_MIB = 1 << 20;
    private static final int LOOKS_AT_HEAP = 8;
    private static final int WRITERS = 64;
    private static final Duration WRITING = Duration.ofSeconds(5);

    private final RestoredNode node;
    private final Consumer<String> progress;
    private final Map<String, Double> figures;

    private ReplayAndRestart(RestoredNode node, Consumer<String> progress) {
        this.node = node;
        this.progress = progress;
        this.figures = new LinkedHashMap<>(node.figures());
    }

    static TimeFigures measure(RestoredNode node, Consumer<String> progress) {
        var run = new ReplayAndRestart(node, progress);
        run.replays();
        run.restart();
        return new TimeFigures(node.eventsBefore(), run.figures);
    }

    /** Replays once for the time and once for the heap, because inspecting the heap is slow. */
    private void replays() {
        progress.accept(node.eventsBefore() + " events: replay of everything");
        var probe = probe();
        figures.put("limit of the heap, MiB", probe.heapLimitBytes() / BYTES_PER_MIB);
        resident("after the reads");
        long events = node.commits();
        long before = probe.liveBytes();
        long began = System.nanoTime();
        node.replay(ReplayQuery.allAgents(), events, unused -> {});
        double seconds = RestoredNode.secondsSince(began);
        long after = probe.liveBytes();
        long[] most = {0};
        long step = events / (LOOKS_AT_HEAP + 1);
        node.replay(ReplayQuery.allAgents(), events, event -> {
            if (event % step == 0) {
                most[0] = Math.max(most[0], probe.liveBytes());
            }
        });
        figures.put("replay of everything, s", seconds);
        figures.put("replay of everything, events/s", events / seconds);
        figures.put("live heap before it, MiB", before / BYTES_PER_MIB);
        figures.put("growth of the live heap during it, MiB", (most[0] - before) / BYTES_PER_MIB);
        figures.put("growth of the live heap after it, MiB", (after - before) / BYTES_PER_MIB);
        resident("after the replays");
    }

    /** Restarts after some traffic, so that there is a log to recover. */
    private void restart() {
        progress.accept(node.eventsBefore() + " events: restart");
        Json value = Json.parse("{\"d\":\"after\"}");
        double perSecond = ClosedLoop.run(
                        new Schedule(WRITERS, Duration.ZERO, WRITING),
                        number -> () -> node.client()
                                .putAsync("writer-" + number, "key", value)
                                .join()
                                .versions()
                                .size())
                .perSecond();
        figures.put("commits written before the kill", perSecond * WRITING.toSeconds());
        resident("before the kill");
        node.node().node().kill();
        long began = System.nanoTime();
        node.node().restart().awaitReady();
        figures.put("kill -9, restart until ready, ms", RestoredNode.secondsSince(began) * MILLIS_PER_SECOND);
        resident("after the restart");
    }

    private void resident(String when) {
        figures.put("resident " + when + ", MiB", probe().residentBytes() / BYTES_PER_MIB);
        figures.put("most ever resident " + when + ", MiB", probe().mostResidentBytes() / BYTES_PER_MIB);
    }

    private HeapProbe probe() {
        return new HeapProbe(node.node().node().pid());
    }
}
