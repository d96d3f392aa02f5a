package io.statehouse.cluster.bench;

import io.statehouse.client.ArchiveStatus;
import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.SingleNode;
import io.statehouse.cluster.fault.FakeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what regular erasures cost in disk writes and in uploads to the archive. */
@Command(
        name = "forget",
        mixinStandardHelpOptions = true,
        description = {
            "Bytes that one node writes and uploads per day if each hour adds a conversation and forgets a random old one.",
            "The hours are simulated with libfaketime, and the archive is a directory. Linux only."
        })
final class ForgetCommand extends Benchmark {
    private static final int MEGABYTES_MAX = 100_000;
    private static final int DAYS_MAX = 30;
    private static final int HOURS_PER_DAY = 24;
    private static final double MEGABYTE = 1_000_000;
    private static final Duration STEP_TIMEOUT = Duration.ofHours(1);
    private static final String CLEANUP_DONE = "disk cleanup done";
    private static final String NODE_FLAGS = "-Xmx768m -Dstatehouse.soak.clockJumpMillis=0";

    /** The leader polls twice a second, so a cleanup that has not started after this time is not due. */
    private static final Duration CLEANUP_START = Duration.ofSeconds(3);

    @Option(names = "--megabytes", paramLabel = "N", description = "The least size of the store. Default: 1024.")
    int megabytes = 1_024;

    @Option(names = "--days", paramLabel = "N", description = "Simulated days. Default: 3.")
    int days = 3;

    @Option(names = "--other", paramLabel = "DIR", description = "Measures the dist directory of another build.")
    @Nullable
    Path other;

    @Override
    void check() {
        within(megabytes, "--megabytes", MEGABYTES_MAX);
        within(days, "--days", DAYS_MAX);
        if (other != null && !Files.isRegularFile(other.resolve("lib/statehoused.classpath"))) {
            throw new IllegalArgumentException("--other is " + other + ", which holds no built Statehouse");
        }
    }

    @Override
    boolean isReady() {
        String obstacle = FakeClock.obstacle();
        if (!obstacle.isEmpty()) {
            progress(obstacle);
        }
        return obstacle.isEmpty();
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        Map<String, String> settings = new HashMap<>(Map.of("STATEHOUSE_JVM_OPTS", NODE_FLAGS));
        if (other != null) {
            settings.put("STATEHOUSE_DIST", other.toString());
        }
        var conversations = new Conversations();
        try (var node = SingleNode.in(directory, settings).found();
                var client = node.client(STEP_TIMEOUT)) {
            conversations.fill(client, megabytes);
            int unused = node.node().terminate();
        }
        progress("the store is filled");
        FakeClock clock = FakeClock.at(directory.resolve("clock"));
        settings.putAll(clock.environment());
        // Reading the offset at every use of a clock would slow the node down.
        settings.putAll(Map.of("FAKETIME_NO_CACHE", "0", "FAKETIME_CACHE_DURATION", "1"));
        settings.put("STATEHOUSE_ARCHIVE_URL", directory.resolve("archive").toString());
        try (var node = SingleNode.in(directory, settings).restart().awaitReady();
                var client = node.client(STEP_TIMEOUT)) {
            Map<String, Long> figures = simulate(client, node.node(), clock, conversations);
            return new Report(
                    figures.entrySet().stream()
                            .map(figure -> figure.getKey() + ": " + figure.getValue())
                            .toList(),
                    figures);
        }
    }

    private Map<String, Long> simulate(
            StatehouseClient client, NodeProcess node, FakeClock clock, Conversations stored) {
        // The first cleanup of a store is larger than the later ones, and its first base is a full one.
        forget(client, stored.takeRandom());
        Duration baseInterval = client.admin().archiveStatus().baseInterval();
        Duration ahead = baseInterval;
        ArchiveStatus.BaseSummary first = awaitBase(client, Instant.MIN);
        advance(client, clock, ahead);
        ArchiveStatus.BaseSummary base = awaitBase(client, first.takenAt());
        long writtenBefore = writtenBytes(node.pid());
        long cleanupsBefore = node.logged(CLEANUP_DONE);
        long uploaded = 0;
        long bases = 0;
        for (int hour = 1; hour <= days * HOURS_PER_DAY; hour++) {
            stored.add(client, 1);
            forget(client, stored.takeRandom());
            ahead = ahead.plusHours(1);
            advance(client, clock, ahead);
            if (hour % baseInterval.toHours() == 0) {
                base = awaitBase(client, base.takenAt());
                uploaded += base.sentBytes();
                bases++;
                progress("hour " + hour + ": the base sent " + base.sentBytes() + " bytes");
            }
        }
        // The node also writes the archive's files.
        long written = writtenBytes(node.pid()) - writtenBefore - uploaded;
        Map<String, Long> figures = new LinkedHashMap<>();
        figures.put("store, MB", Math.round(base.bytes() / MEGABYTE));
        figures.put("cleanups", node.logged(CLEANUP_DONE) - cleanupsBefore);
        figures.put("completed bases", bases);
        figures.put("written per day, MB", Math.round(written / MEGABYTE / days));
        figures.put("uploaded per day, MB", Math.round(uploaded / MEGABYTE / days));
        return figures;
    }

    /** Forgets a conversation, and waits for the cleanup if one is due. */
    private static void forget(StatehouseClient client, String conversation) {
        long number = client.erasures()
                .forget(conversation, "benchmark", List.of(ErasureTarget.agent(conversation)))
                .number();
        Await.pause(CLEANUP_START);
        Await.until("the end of a cleanup", STEP_TIMEOUT, () -> {
            Erasure receipt = client.erasures().get(number);
            boolean isPostponed = receipt.members().stream()
                    .anyMatch(disk -> disk.waitingFor().equals("its turn"));
            return receipt.clean() || isPostponed;
        });
    }

    /** Moves the node's clock, and waits until its commits have the new time. */
    private static void advance(StatehouseClient client, FakeClock clock, Duration ahead) {
        Instant due = Instant.now().plus(ahead);
        clock.jump(ahead);
        Await.until(
                "the node's time is " + due,
                STEP_TIMEOUT,
                () -> client.put("clock", "tick", Json.of(1)).committedAt().isAfter(due));
    }

    private static ArchiveStatus.BaseSummary awaitBase(StatehouseClient client, Instant after) {
        return Await.value("a base after " + after, STEP_TIMEOUT, () -> {
            ArchiveStatus.BaseSummary base = client.admin().archiveStatus().lastBase();
            return base != null && base.takenAt().isAfter(after) ? base : null;
        });
    }

    /** Returns the bytes that a process has passed to the kernel for writing. */
    private static long writtenBytes(long pid) {
        String field = "wchar: ";
        return Io.read(() -> Files.readAllLines(Path.of("/proc", Long.toString(pid), "io"))).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                .findFirst()
                .orElseThrow();
    }
}
