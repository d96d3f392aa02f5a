package io.statehouse.cluster.bench;

import io.statehouse.cluster.Shell;
import io.statehouse.cluster.bench.report.ComparisonTable;
import io.statehouse.cluster.bench.time.GrowthRun;
import io.statehouse.cluster.bench.time.TimeFigures;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "growth",
        mixinStandardHelpOptions = true,
        description = {
            "What a long past costs: a small store and a large one, each with a node of its own, take turns in every round.",
            "Commits, reads of the present and of the past; ratios are taken round by round. Then each store is replayed whole, with an",
            "eye on the memory of its node, and the node is killed and started again."
        },
        footer = {
            "",
            "Example: ./scripts/bench growth --events 100000,10000000 --keep /var/tmp/stores --json growth.json"
        })
final class GrowthCommand extends Benchmark {
    private static final int EVENTS_MAX = 1_000_000_000;
    private static final int STORES = 2;

    @Option(
            names = "--events",
            paramLabel = "N,N",
            description = "Events in the small store and in the large one. Default: 100000,10000000.")
    String events = "100000,10000000";

    @Option(names = "--writers", paramLabel = "N", description = "Writers at once. Default: 64.")
    int writers = 64;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds that count. Default: 10.")
    int rounds = 10;

    @Option(
            names = "--rounds-before",
            paramLabel = "N",
            description = "Rounds that do not count, while the nodes still compile. Default: 5.")
    int roundsBefore = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "Of each measurement. Default: 2.")
    int seconds = 2;

    @Option(
            names = "--node-flags",
            paramLabel = "FLAGS",
            description =
                    "For the JVM of each node, beside the serial collector. Default: -Xmx512m -XX:TieredStopAtLevel=4.")
    String nodeFlags = "-Xmx512m -XX:TieredStopAtLevel=4";

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keeps each store there, and takes one that an earlier run has kept instead of making it again.")
    @Nullable
    Path keep;

    private GrowthRun.Plan plan() {
        List<Integer> sizes = list(events, "--events", word -> number(word, "--events", EVENTS_MAX));
        if (sizes.size() != STORES) {
            throw new IllegalArgumentException("--events is " + events + "; it must be two different numbers");
        }
        return new GrowthRun.Plan(
                sizes.get(0),
                sizes.get(1),
                within(writers, "--writers", WRITERS_MAX),
                within(roundsBefore, "--rounds-before", ROUNDS_MAX),
                within(rounds, "--rounds", ROUNDS_MAX),
                within(seconds, "--seconds", SECONDS_MAX),
                nodeFlags);
    }

    @Override
    void check() {
        var unused = plan();
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        conditions.put("nodes", "one for each store, JVM flags " + nodeFlags);
        var places = new GrowthRun.Places(keep == null ? directory : Shell.directory(keep), directory);
        GrowthRun.Findings found = GrowthRun.measure(plan(), places, this::progress);
        List<String> lines = new ArrayList<>(found.answers().lines());
        lines.addAll(ComparisonTable.columns(TimeFigures.rows(found.stores())));
        found.answers()
                .figure(
                        "stores",
                        found.stores().stream().map(TimeFigures::fields).toList());
        return new Report(lines, found.answers().figures());
    }
}
