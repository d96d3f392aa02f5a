package io.statehouse.cluster.bench;

import io.statehouse.client.ArchiveStatus;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.SeaweedFs;
import io.statehouse.cluster.Shell;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import io.statehouse.cluster.bench.time.ArchivedStore;
import io.statehouse.cluster.fault.BucketProxy;
import io.statehouse.raft.archive.ArchiveOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the cost of continuous backup. */
@Command(
        name = "archive",
        mixinStandardHelpOptions = true,
        description = {
            "Commits on three clusters in rotating order: with the archive off, on, and with a stalled bucket.",
            "With --events: the bytes of two successive bases of one large store, and the time to restore it.",
            "The bucket is SeaweedFS on this machine; weed and rclone must be on the PATH."
        })
final class ArchiveCommand extends Benchmark {
    private static final int EVENTS_MAX = 1_000_000_000;
    private static final int RANDOM_BYTES = 192;
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(10);
    private static final String NODE_FLAGS = "-Xmx768m";

    @Option(names = "--writers", paramLabel = "N", description = "Clients that commit. Default: 64.")
    int writers = 64;

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 9.")
    int rounds = 9;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured per cluster and round. Default: 4.")
    int seconds = 4;

    @Option(names = "--priming", paramLabel = "N", description = "Seconds of warm-up per cluster. Default: 30.")
    int priming = 30;

    @Option(names = "--events", paramLabel = "N", description = "The size of the store, such as 10000000.")
    @Nullable
    Integer events;

    @Option(names = "--changes", paramLabel = "N", description = "Commits between the two bases. Default: 50000.")
    int changes = 50_000;

    @Option(names = "--keep", paramLabel = "DIR", description = "Keeps the store there, or reuses one, as growth does.")
    @Nullable
    Path keep;

    @Override
    void check() {
        within(writers, "--writers", WRITERS_MAX);
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", SECONDS_MAX);
        within(priming, "--priming", SECONDS_MAX);
        within(changes, "--changes", EVENTS_MAX);
        if (events != null) {
            within(events, "--events", EVENTS_MAX);
        }
    }

    @Override
    boolean isReady() {
        String obstacle = SeaweedFs.obstacle();
        if (!obstacle.isEmpty()) {
            progress(obstacle);
        }
        return obstacle.isEmpty();
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        try (var bucket = SeaweedFs.start(directory.resolve("s3"))) {
            if (events == null) {
                return compare(bucket, directory);
            }
            Path stores = keep == null ? directory : Shell.directory(keep);
            Map<String, Number> figures =
                    new ArchivedStore(events, bucket, directory, this::progress).measure(stores, changes);
            List<String> lines = new ArrayList<>();
            figures.forEach((name, value) -> lines.add(name + ": " + value));
            return new Report(lines, figures);
        }
    }

    private Report compare(SeaweedFs bucket, Path directory) {
        try (var proxy = new BucketProxy(bucket);
                var offNodes = start(directory.resolve("off"), Map.of());
                var onNodes = start(directory.resolve("on"), bucket.archivingTo("on"));
                var stalledNodes = start(directory.resolve("stalled"), proxy.archivingTo("stalled"));
                var offClient = offNodes.client();
                var onClient = onNodes.client();
                var stalledClient = stalledNodes.client()) {
            sync(onClient);
            sync(stalledClient);
            proxy.stall();
            List<List<Sample>> samples = rotate(List.of(offClient, onClient, stalledClient), onClient);
            PairTable on = table("on", samples.get(0), samples.get(1), sync(onClient));
            PairTable stalled = table(
                    "stalled",
                    samples.get(0),
                    samples.get(2),
                    stalledClient.admin().archiveStatus());
            return new Report(
                    Stream.concat(on.lines().stream(), stalled.lines().stream()).toList(),
                    Map.of("on", on.figures(), "stalled", stalled.figures()));
        }
    }

    private static ProcessCluster start(Path directory, Map<String, String> settings) {
        var environment = new HashMap<>(settings);
        environment.put("STATEHOUSE_JVM_OPTS", NODE_FLAGS);
        return ProcessCluster.start(directory, environment, Ground.PLAIN);
    }

    /**
     * Returns the samples of each client. A sample begins after one upload interval of load, so that it includes a full
     * share of uploads, and the next begins only after the last upload.
     */
    private List<List<Sample>> rotate(List<StatehouseClient> clients, StatehouseClient archiving) {
        List<List<Sample>> samples = new ArrayList<>();
        for (StatehouseClient client : clients) {
            var unused = randomCommits(client, new Schedule(writers, Duration.ZERO, Duration.ofSeconds(priming)));
            samples.add(new ArrayList<>());
        }
        var schedule = new Schedule(writers, ArchiveOptions.INTERVAL, Duration.ofSeconds(seconds));
        for (int round = 1; round <= rounds; round++) {
            for (int i = 0; i < clients.size(); i++) {
                int next = (round + i) % clients.size();
                sync(archiving);
                samples.get(next).add(randomCommits(clients.get(next), schedule));
            }
            progress("round " + round + " of " + rounds);
        }
        return samples;
    }

    /** Commits random values of 256 characters, because repeated ones would compress to almost nothing. */
    private static Sample randomCommits(StatehouseClient client, Schedule schedule) {
        return ClosedLoop.run(schedule, number -> () -> {
            byte[] bytes = new byte[RANDOM_BYTES];
            ThreadLocalRandom.current().nextBytes(bytes);
            Json value = Json.of(Base64.getEncoder().encodeToString(bytes));
            var unused = client.commitAsync(
                            Commit.builder().put("writer-" + number, "k", value).build())
                    .join();
            return 1;
        });
    }

    private static ArchiveStatus sync(StatehouseClient client) {
        return client.withTimeout(SYNC_TIMEOUT).admin().syncArchive();
    }

    private PairTable table(String name, List<Sample> off, List<Sample> other, ArchiveStatus status) {
        var table = new PairTable("commits of " + writers + " writers", "off", name);
        table.row("per second", off, other, Sample::perSecond);
        table.row("p99, ms", off, other, Sample::p99Millis);
        table.figure("failures", Sample.failuresOf(off) + Sample.failuresOf(other));
        table.figure("archived commits", status.archivedCommitTs());
        table.figure("lag, s", status.lag().toSeconds());
        return table;
    }
}
