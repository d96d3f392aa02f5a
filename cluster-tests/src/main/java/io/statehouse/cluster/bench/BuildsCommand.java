package io.statehouse.cluster.bench;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "builds",
        mixinStandardHelpOptions = true,
        description = {
            "What a change gains: commits and gets on three nodes of another build and of this one, with this client.",
            "In each round both take turns; ratios are taken round by round."
        },
        footer = {"", "Example: ./scripts/bench builds --other ../before/dist --concurrency 1,256"})
final class BuildsCommand extends Benchmark {
    private static final Duration WARMUP = Duration.ofMillis(300);
    private static final String NODE_FLAGS = "-Xmx1g";

    @Option(
            names = "--other",
            required = true,
            paramLabel = "DIR",
            description = "The directory dist that ./scripts/build has made in another clone.")
    Path other = Path.of("");

    @Option(names = "--concurrency", paramLabel = "N,…", description = "Callers. Default: 1,64,256.")
    String concurrency = "1,64,256";

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 9.")
    int rounds = 9;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured of each build in a round. Default: 2.")
    int seconds = 2;

    @Option(
            names = "--priming",
            paramLabel = "N",
            description = "Seconds of load on each build before each comparison. Default: 30.")
    int priming = 30;

    private List<Integer> callers() {
        return list(concurrency, "--concurrency", word -> number(word, "--concurrency", WRITERS_MAX));
    }

    @Override
    void check() {
        var unused = callers();
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", SECONDS_MAX);
        within(priming, "--priming", SECONDS_MAX);
        if (!Files.isRegularFile(other.resolve("lib/statehoused.classpath"))) {
            throw new IllegalArgumentException("--other is " + other + ", which holds no built Statehouse");
        }
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        conditions.put("nodes", "three of each build, JVM flags " + NODE_FLAGS);
        var table = new PairTable("workload", "other", "this");
        var ofOther = Map.of("STATEHOUSE_JVM_OPTS", NODE_FLAGS, "STATEHOUSE_DIST", other.toString());
        var ofThis = Map.of("STATEHOUSE_JVM_OPTS", NODE_FLAGS);
        try (var otherNodes = ProcessCluster.start(directory.resolve("other"), ofOther, Ground.PLAIN);
                var ownNodes = ProcessCluster.start(directory.resolve("this"), ofThis, Ground.PLAIN);
                var otherClient = StatehouseClient.connect(ClientOptions.of(otherNodes.endpoints()), Runnable::run);
                var ownClient = StatehouseClient.connect(ClientOptions.of(ownNodes.endpoints()), Runnable::run)) {
            for (int callers : callers()) {
                compare("commits", Benchmark::commits, List.of(otherClient, ownClient), callers, table);
                compare("gets", BuildsCommand::gets, List.of(otherClient, ownClient), callers, table);
            }
        }
        return new Report(table.lines(), table.figures());
    }

    /** Reads the keys that the commits have written. */
    private static Sample gets(StatehouseClient client, Schedule schedule) {
        return ClosedLoop.run(schedule, number -> () -> {
            var unused = client.getAsync("writer-" + number, "k").join().require();
            return 1;
        });
    }

    private void compare(
            String name,
            BiFunction<StatehouseClient, Schedule, Sample> workload,
            List<StatehouseClient> builds,
            int callers,
            PairTable table) {
        String label = name + ", " + callers;
        for (StatehouseClient build : builds) {
            var unused = workload.apply(build, new Schedule(callers, Duration.ZERO, Duration.ofSeconds(priming)));
        }
        var schedule = new Schedule(callers, WARMUP, Duration.ofSeconds(seconds));
        List<List<Sample>> samples = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 1; round <= rounds; round++) {
            for (int build : List.of(round % 2, 1 - round % 2)) {
                samples.get(build).add(workload.apply(builds.get(build), schedule));
            }
            progress(label + " callers, round " + round + " of " + rounds);
        }
        table.row(label + " callers, /s", samples.getFirst(), samples.getLast(), Sample::perSecond);
        table.row(label + " callers, p50 ms", samples.getFirst(), samples.getLast(), Sample::p50Millis);
        table.row(label + " callers, p99 ms", samples.getFirst(), samples.getLast(), Sample::p99Millis);
    }
}
