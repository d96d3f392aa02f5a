package io.statehouse.cluster.bench;

import io.statehouse.client.Commit;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "cleanup",
        mixinStandardHelpOptions = true,
        description = {
            "Latency of other commits while three nodes clean their disks after erasures.",
            "The worst case: all nodes clean at once, back to back."
        })
final class CleanupCommand extends Benchmark {
    private static final int MEGABYTES_MAX = 100_000;
    private static final int MEASURED_SECONDS_MAX = 3_600;
    private static final int VALUES_PER_MEGABYTE = 256;
    private static final int VALUE_BYTES = 4_096;

    /** Each cleanup takes at least two polls by the leader. */
    private static final int ERASURES_PER_SECOND_MAX = 1;

    private static final Duration CLEANUP_TIMEOUT = Duration.ofHours(1);
    private static final String ERASED = "erased";

    @Option(names = "--writers", paramLabel = "N", description = "Clients that commit. Default: 16.")
    int writers = 16;

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 5.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured before and during cleanup. Default: 10.")
    int seconds = 10;

    @Option(names = "--megabytes", paramLabel = "N", description = "Values written beforehand. Default: 256.")
    int megabytes = 256;

    @Override
    void check() {
        within(writers, "--writers", WRITERS_MAX);
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", MEASURED_SECONDS_MAX);
        within(megabytes, "--megabytes", MEGABYTES_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        try (var cluster = ProcessCluster.start(directory, Map.of("STATEHOUSE_JVM_OPTS", "-Xmx1g"), Ground.PLAIN);
                var client = cluster.client()) {
            fill(client);
            var schedule = new Schedule(writers, Duration.ZERO, Duration.ofSeconds(seconds));
            Sample warmup = commits(client, schedule);
            List<Sample> before = new ArrayList<>();
            List<Sample> during = new ArrayList<>();
            List<Double> cleanupSeconds = new ArrayList<>();
            for (int round = 1; round <= rounds; round++) {
                before.add(commits(client, schedule));
                var isOver = new AtomicBoolean();
                var cleanups = CompletableFuture.runAsync(() -> cleanUntil(isOver, client, cleanupSeconds));
                during.add(commits(client, schedule));
                isOver.set(true);
                cleanups.join();
                progress("round " + round + " of " + rounds);
            }
            var table = new PairTable("commits of " + writers + " writers", "before", "during");
            table.row("p99, ms", before, during, Sample::p99Millis);
            table.row("per second", before, during, Sample::perSecond);
            table.figure(
                    "median cleanup, s",
                    cleanupSeconds.stream().sorted().toList().get(cleanupSeconds.size() / 2));
            table.figure("failures", warmup.failures() + Sample.failuresOf(before) + Sample.failuresOf(during));
            return new Report(table.lines(), table.figures());
        }
    }

    /** Writes the keys to erase first, so that every cleanup starts at the beginning of the journal. */
    private void fill(StatehouseClient client) {
        for (int i = 0; i < rounds * (seconds * ERASURES_PER_SECOND_MAX + 2); i++) {
            var unused = client.put(ERASED, "k" + i, Json.of(i));
        }
        var random = new SplittableRandom(1);
        byte[] bytes = new byte[VALUE_BYTES / 2];
        for (int megabyte = 0; megabyte < megabytes; megabyte++) {
            var commit = Commit.builder();
            for (int i = 0; i < VALUES_PER_MEGABYTE; i++) {
                random.nextBytes(bytes);
                commit.put("filler-" + megabyte, "k" + i, Json.of(HexFormat.of().formatHex(bytes)));
            }
            var unused = client.commit(commit.build());
        }
    }

    private static void cleanUntil(AtomicBoolean isOver, StatehouseClient client, List<Double> seconds) {
        do {
            long began = System.nanoTime();
            long number = client.erasures()
                    .erase("benchmark", ErasureTarget.key(ERASED, "k" + seconds.size()))
                    .number();
            if (!client.erasures().awaitClean(number, CLEANUP_TIMEOUT).clean()) {
                throw new IllegalStateException("erasure " + number + " is not clean after " + CLEANUP_TIMEOUT);
            }
            seconds.add(Duration.ofNanos(System.nanoTime() - began).toMillis() / 1000.0);
        } while (!isOver.get());
    }
}
