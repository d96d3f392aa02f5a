package io.statehouse.cluster.bench.time;

import io.statehouse.client.ArchiveStatus;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.SeaweedFs;
import io.statehouse.cluster.Shell;
import io.statehouse.cluster.SingleNode;
import io.statehouse.cluster.bench.core.LoggedPuts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Measures two successive bases of a large store on one node, and a restore from the second. */
public final class ArchivedStore {
    private static final String PREFIX = "large";
    private static final int IN_FLIGHT = 256;
    private static final Duration TIMEOUT = Duration.ofHours(2);

    /** {@link SingleNode} turns off the optimizing compiler, without which SHA-256 and MD5 have no intrinsics. */
    private static final String NODE_FLAGS = "-Xmx512m -XX:TieredStopAtLevel=4";

    private final StoreContents contents;
    private final SeaweedFs bucket;
    private final Path directory;
    private final Consumer<String> progress;
    private final Map<String, Number> figures = new LinkedHashMap<>();

    public ArchivedStore(long events, SeaweedFs bucket, Path directory, Consumer<String> progress) {
        this.contents = new StoreContents(events);
        this.bucket = bucket;
        this.directory = directory;
        this.progress = progress;
    }

    /**
     * Returns the figures by name.
     *
     * @param stores where the store is created, or reused if it exists
     * @param changes the number of commits between the bases
     */
    public Map<String, Number> measure(Path stores, int changes) {
        Path backup = stores.resolve("events-" + contents.events());
        long began = System.nanoTime();
        LargeStore.make(backup, contents, progress);
        progress.accept("the store is ready after " + RestoredNode.secondsSince(began) + " s");
        Path home = directory.resolve("node");
        LargeStore.restore(backup, home.resolve("n1"), "n1", contents);
        Map<String, String> settings = bucket.archivingTo(PREFIX);
        settings.put("STATEHOUSE_JVM_OPTS", NODE_FLAGS);
        ArchiveStatus.BaseSummary first;
        try (var node = SingleNode.in(home, settings).found();
                var client = node.client()) {
            first = awaitBase("first base", client, Instant.EPOCH);
            change(client, changes);
            node.node().terminate();
        }
        // With this interval, the second base is due at once and a third is not.
        settings.put(
                "STATEHOUSE_ARCHIVE_BASE_INTERVAL",
                Duration.between(first.takenAt(), Instant.now()).toMillis() + "ms");
        try (var node = SingleNode.in(home, settings).restart().awaitReady();
                var client = node.client()) {
            var second = awaitBase("second base", client, first.takenAt());
            record("between the bases: commits", changes);
            record("between the bases: bytes of values written", (long) changes * LoggedPuts.VALUE_BYTES);
            record("between the bases: growth of the store, bytes", second.bytes() - first.bytes());
            record(
                    "second base: percent of the store sent",
                    Math.round(1_000.0 * second.sentBytes() / second.bytes()) / 10.0);
        }
        Shell.delete(home);
        restore(contents.events() + changes);
        return figures;
    }

    private ArchiveStatus.BaseSummary awaitBase(String name, StatehouseClient client, Instant after) {
        long began = System.nanoTime();
        Set<String> failures = new HashSet<>();
        ArchiveStatus.BaseSummary base = Await.value(name, TIMEOUT, () -> {
            ArchiveStatus status = client.admin().archiveStatus();
            if (!status.failure().isEmpty() && failures.add(status.failure())) {
                progress.accept("the archive is failing: " + status.failure());
            }
            ArchiveStatus.BaseSummary newest = status.lastBase();
            return newest != null && newest.takenAt().isAfter(after) ? newest : null;
        });
        record(name + ": seconds", RestoredNode.secondsSince(began));
        record(name + ": bytes of the store", base.bytes());
        record(name + ": bytes sent", base.sentBytes());
        record(
                name + ": bytes in the bucket, by rclone",
                bucket.list(PREFIX).values().stream().mapToLong(Long::longValue).sum());
        return base;
    }

    /** Also reports the figure at once, so that it survives a run that is stopped early. */
    private void record(String name, Number value) {
        figures.put(name, value);
        progress.accept(name + ": " + value);
    }

    private static void change(StatehouseClient client, int changes) {
        var random = new SplittableRandom(2);
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < changes; i++) {
            if (inFlight.size() == IN_FLIGHT) {
                Objects.requireNonNull(inFlight.poll()).join();
            }
            String agent = StoreContents.largeAgent(random.nextInt(StoreContents.LARGE_AGENTS));
            String key = StoreContents.keyName(random.nextInt(StoreContents.KEYS_PER_AGENT));
            inFlight.add(client.commitAsync(Commit.builder()
                    .put(agent, key, Json.parse(LoggedPuts.value(i)))
                    .build()));
        }
        inFlight.forEach(CompletableFuture::join);
    }

    private void restore(long commits) {
        var command = Distribution.assemble()
                .command(
                        "statehoused", "restore", SeaweedFs.url(PREFIX), "--data-dir=" + directory.resolve("restored"));
        command.environment().putAll(bucket.environment());
        long began = System.nanoTime();
        String output = Shell.run(command, TIMEOUT);
        record("restore: seconds", RestoredNode.secondsSince(began));
        if (!output.contains("up to commit_ts " + commits + " ")) {
            throw new IllegalStateException("expected " + commits + " commits: " + output);
        }
    }
}
