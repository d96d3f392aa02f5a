package io.statehouse.cluster.bench;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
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
        name = "warmup",
        mixinStandardHelpOptions = true,
        description = {
            "What it costs that nodes have just started: three nodes take commits for some minutes, then three new ones for one.",
            "The last minute of the old nodes is compared with the first of the new ones, which follows it at once."
        })
final class WarmupCommand extends Benchmark {
    private static final int MINUTES_MAX = 60;

    @Option(names = "--minutes", paramLabel = "N", description = "Of load on the old nodes. Default: 10.")
    int minutes = 10;

    @Option(names = "--writers", paramLabel = "N", description = "Writers at once. Default: 64.")
    int writers = 64;

    @Option(names = "--node-flags", paramLabel = "FLAGS", description = "For the JVM of each node. Default: -Xmx1g.")
    String nodeFlags = "-Xmx1g";

    @Override
    void check() {
        within(minutes, "--minutes", MINUTES_MAX);
        within(writers, "--writers", WRITERS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        conditions.put("nodes", "JVM flags " + nodeFlags);
        List<Sample> old = List.of(load(directory.resolve("old"), minutes).getLast());
        List<Sample> fresh = load(directory.resolve("new"), 1);
        var table = new PairTable(writers + " writers", "minute " + minutes, "first minute");
        table.row("commits/s", old, fresh, Sample::perSecond);
        table.row("p50, ms", old, fresh, Sample::p50Millis);
        table.row("p99, ms", old, fresh, Sample::p99Millis);
        return new Report(table.lines(), table.figures());
    }

    /** Returns one sample per minute, starting with new nodes. */
    private List<Sample> load(Path directory, int count) {
        List<Sample> samples = new ArrayList<>();
        try (var cluster = ProcessCluster.start(directory, Map.of("STATEHOUSE_JVM_OPTS", nodeFlags), Ground.PLAIN);
                var client = StatehouseClient.connect(ClientOptions.of(cluster.endpoints()), Runnable::run)) {
            for (int minute = 1; minute <= count; minute++) {
                samples.add(commits(client, new Schedule(writers, Duration.ZERO, Duration.ofMinutes(1))));
                progress(String.format(
                        Locale.ROOT,
                        "minute %d: %,.0f commits/s",
                        minute,
                        samples.getLast().perSecond()));
            }
        }
        return samples;
    }
}
