package io.statehouse.cluster.bench;

import io.statehouse.client.AgentClient;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "session",
        mixinStandardHelpOptions = true,
        description = {
            "Appends of many writers to one session of events, on three nodes.",
            "In each round a session that has just begun and one with a long past take turns; ratios are taken round by round."
        })
final class SessionBenchCommand extends Benchmark {
    static final int EVENTS_MAX = 100_000_000;

    private static final Duration CALL_MAX = Duration.ofSeconds(30);
    private static final Duration WARMUP = Duration.ofSeconds(2);
    private static final int FILLERS = 64;
    private static final Duration FILL_PIECE = Duration.ofSeconds(1);
    private static final String SHORT = "short";
    private static final String LONG = "long";

    @Option(names = "--events", paramLabel = "N", description = "Events of the long session. Default: 100000.")
    int events = 100_000;

    @Option(names = "--writers", paramLabel = "N", description = "Writers at once. Default: 20.")
    int writers = 20;

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 5.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured of each session in a round. Default: 5.")
    int seconds = 5;

    @Option(names = "--node-flags", paramLabel = "FLAGS", description = "For the JVM of each node. Default: -Xmx1g.")
    String nodeFlags = "-Xmx1g";

    private final List<Sample> ofShort = new ArrayList<>();
    private final List<Sample> ofLong = new ArrayList<>();

    @Override
    void check() {
        within(events, "--events", EVENTS_MAX);
        within(writers, "--writers", WRITERS_MAX);
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", SECONDS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        try (var cluster = ProcessCluster.start(directory, Map.of("STATEHOUSE_JVM_OPTS", nodeFlags), Ground.PLAIN);
                var client = StatehouseClient.connect(ClientOptions.of(cluster.endpoints())
                        .callTimeout(CALL_MAX)
                        .tryTimeout(CALL_MAX))) {
            measure(client.agentLayer());
        }
        return report();
    }

    private void measure(AgentClient agents) {
        create(agents, LONG);
        long there = 0;
        while (there < events) {
            drill(agents, LONG, new Schedule(FILLERS, Duration.ZERO, FILL_PIECE));
            there = count(agents, LONG);
            progress(there + " of " + events + " events");
        }
        for (int round = 1; round <= rounds; round++) {
            String fresh = SHORT + "-" + round;
            create(agents, fresh);
            var drill = new Schedule(writers, WARMUP, Duration.ofSeconds(seconds));
            ofShort.add(drill(agents, fresh, drill));
            ofLong.add(drill(agents, LONG, drill));
            progress("round " + round + " of " + rounds + ": " + count(agents, fresh) + " and " + count(agents, LONG)
                    + " events in the end");
        }
    }

    private static void create(AgentClient agents, String id) {
        Json unused = agents.execute("events.create_session", Map.of("id", id));
    }

    private static long count(AgentClient agents, String id) {
        Object count =
                agents.query("events.get_session", Map.of("id", id)).toMap().get("event_count");
        return ((Number) Objects.requireNonNull(count)).longValue();
    }

    private static Sample drill(AgentClient agents, String id, Schedule drill) {
        var event = Map.of(
                "session_id",
                id,
                "type",
                "llm_response",
                "payload",
                Map.of("content", "x".repeat(200), "finish_reason", "stop"),
                "metadata",
                Map.of("tokens_in", 12, "tokens_out", 34, "cost_usd", 0.001, "model", "m-1"));
        return ClosedLoop.run(drill, number -> () -> {
            Json unused = agents.execute("events.append", event);
            return 1;
        });
    }

    private Report report() {
        var table = new PairTable("appends, " + writers + " writers", SHORT, LONG);
        table.row("p50, ms", ofShort, ofLong, Sample::p50Millis);
        table.row("p99, ms", ofShort, ofLong, Sample::p99Millis);
        table.row("events/s", ofShort, ofLong, Sample::perSecond);
        table.figure("failures", Sample.failuresOf(ofShort) + Sample.failuresOf(ofLong));
        return new Report(table.lines(), table.figures());
    }
}
