package io.statehouse.cluster.bench;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.LargeWriter;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "large",
        mixinStandardHelpOptions = true,
        description =
                "Small commits while another client writes large values, on three nodes; ratios are taken round by round.")
final class LargeCommand extends Benchmark {
    private static final int MIB_MAX = 64;
    private static final Duration CALL_MAX = Duration.ofSeconds(60);
    private static final Duration WARMUP = Duration.ofSeconds(1);

    /** Lets the new nodes' JIT compilation finish before measuring. */
    private static final Duration PRIMING = Duration.ofSeconds(20);

    @Option(names = "--mib", paramLabel = "N", description = "Size of the large values. Default: 64.")
    int mib = MIB_MAX;

    @Option(names = "--writers", paramLabel = "N", description = "Callers of small commits. Default: 16.")
    int writers = 16;

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 5.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured before and during. Default: 10.")
    int seconds = 10;

    @Option(names = "--node-flags", paramLabel = "FLAGS", description = "For the JVM of each node. Default: -Xmx512m.")
    String nodeFlags = "-Xmx512m";

    private final List<Sample> before = new ArrayList<>();
    private final List<Sample> during = new ArrayList<>();
    private final List<Double> mibPerSecond = new ArrayList<>();

    @Override
    void check() {
        within(mib, "--mib", MIB_MAX);
        within(writers, "--writers", WRITERS_MAX);
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", SECONDS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        try (var cluster = ProcessCluster.start(directory, Map.of("STATEHOUSE_JVM_OPTS", nodeFlags), Ground.PLAIN)) {
            ClientOptions options =
                    ClientOptions.of(cluster.endpoints()).callTimeout(CALL_MAX).tryTimeout(CALL_MAX);
            try (var client = StatehouseClient.connect(options);
                    var other = StatehouseClient.connect(options)) {
                measure(client, other);
            }
        }
        return report();
    }

    private void measure(StatehouseClient client, StatehouseClient other) {
        Sample unused = commits(client, PRIMING);
        for (int round = 1; round <= rounds; round++) {
            before.add(commits(client, WARMUP));
            try (var large = LargeWriter.start(other, mib)) {
                during.add(commits(client, WARMUP));
                mibPerSecond.add(large.mibPerSecond());
            }
            progress("round " + round + " of " + rounds);
        }
    }

    private Sample commits(StatehouseClient client, Duration warmup) {
        return commits(client, new Schedule(writers, warmup, Duration.ofSeconds(seconds)));
    }

    private Report report() {
        var table = new PairTable(writers + " writers of small values", "before", "during");
        table.row("p50 ms", before, during, Sample::p50Millis);
        table.row("p99 ms", before, during, Sample::p99Millis);
        List<String> lines = new ArrayList<>(table.lines());
        lines.add(String.format(
                Locale.ROOT,
                "large values of %d MiB, MiB/s by round: %s",
                mib,
                mibPerSecond.stream()
                        .map(speed -> String.format(Locale.ROOT, "%.1f", speed))
                        .toList()));
        long failures = Sample.failuresOf(before) + Sample.failuresOf(during);
        lines.add("failures: " + failures);
        table.figure("mib_per_second", mibPerSecond);
        table.figure("failures", failures);
        return new Report(lines, table.figures());
    }
}
