package io.statehouse.cluster.bench;

import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.MemberRole;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TokenGrant;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.GreedyCaller;
import io.statehouse.cluster.bench.load.GreedyCaller.Limit;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "greedy",
        mixinStandardHelpOptions = true,
        description = {
            "Commits of others while one caller holds all it gets of a limit of the leader, on three nodes.",
            "Each limit in turn: before it is reached, and while it is; ratios are taken round by round."
        })
final class GreedyCommand extends Benchmark {
    /** The time that a node waits for the rest of a partially sent request. */
    static final int READ_SECONDS_MAX = 8;

    private static final Duration CALL_MAX = Duration.ofSeconds(30);
    private static final Duration WARMUP = Duration.ofSeconds(1);

    /** Lets the new nodes' JIT compilation finish before measuring. */
    private static final Duration PRIMING = Duration.ofSeconds(30);

    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";
    private static final Duration BETWEEN = Duration.ofSeconds(2);

    @Option(names = "--writers", paramLabel = "N", description = "Other callers, who commit. Default: 16.")
    int writers = 16;

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 5.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured before and during each. Default: 5.")
    int seconds = 5;

    @Option(
            names = "--tokens",
            description = "The greedy caller and the others show a token each. Default: a caller is a connection.")
    boolean hasTokens;

    @Option(names = "--node-flags", paramLabel = "FLAGS", description = "For the JVM of each node. Default: -Xmx1g.")
    String nodeFlags = "-Xmx1g";

    /** The callers' tokens, or null for none. */
    private record Tokens(@Nullable String greedy, @Nullable String others) {}

    /** The writers' samples, one per round. */
    private record Samples(List<Sample> before, List<Sample> during) {}

    @Override
    void check() {
        within(writers, "--writers", WRITERS_MAX);
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", READ_SECONDS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        try (var cluster = ProcessCluster.start(directory, settings(), Ground.PLAIN)) {
            Tokens tokens = hasTokens ? tokens(cluster) : new Tokens(null, null);
            try (var client = StatehouseClient.connect(ClientOptions.of(cluster.endpoints())
                    .access(new Access(null, tokens.others()))
                    .callTimeout(CALL_MAX)
                    .tryTimeout(CALL_MAX))) {
                return report(measure(client, tokens.greedy()));
            }
        }
    }

    private Map<String, String> settings() {
        return hasTokens
                ? Map.of(
                        "STATEHOUSE_JVM_OPTS",
                        nodeFlags,
                        "STATEHOUSE_AUTH",
                        "true",
                        "STATEHOUSE_AUTH_BOOTSTRAP",
                        BOOTSTRAP)
                : Map.of("STATEHOUSE_JVM_OPTS", nodeFlags);
    }

    private static Tokens tokens(ProcessCluster cluster) {
        try (var client =
                StatehouseClient.connect(ClientOptions.of(cluster.endpoints()).access(Access.OPEN.token(BOOTSTRAP)))) {
            return new Tokens(
                    client.access().createToken("greedy", List.of(new TokenGrant("writer", GreedyCaller.NAMESPACE))),
                    client.access().createToken("others", List.of(new TokenGrant("writer", "default"))));
        }
    }

    private Map<Limit, Samples> measure(StatehouseClient client, @Nullable String greedyToken) {
        Sample unused = commits(client, PRIMING);
        Map<Limit, Samples> measured = new EnumMap<>(Limit.class);
        for (int round = 1; round <= rounds; round++) {
            for (Limit limit : Limit.values()) {
                var samples =
                        measured.computeIfAbsent(limit, first -> new Samples(new ArrayList<>(), new ArrayList<>()));
                samples.before().add(commits(client, WARMUP));
                try (var greedy = GreedyCaller.atLimit(leader(client), greedyToken, limit)) {
                    samples.during().add(commits(client, WARMUP));
                    progress("round " + round + " of " + rounds + ": " + word(limit) + ", " + greedy);
                }
                Await.pause(BETWEEN);
            }
        }
        return measured;
    }

    private static String leader(StatehouseClient client) {
        return client.admin().clusterStatus().members().stream()
                .filter(member -> member.role() == MemberRole.LEADER)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no node leads"))
                .apiAddress();
    }

    private Sample commits(StatehouseClient client, Duration warmup) {
        return commits(client, new Schedule(writers, warmup, Duration.ofSeconds(seconds)));
    }

    private static String word(Limit limit) {
        return limit.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private Report report(Map<Limit, Samples> measured) {
        var table = new PairTable("p99 of " + writers + " other writers, ms, by limit", "before", "during");
        measured.forEach((limit, of) -> table.row(word(limit), of.before(), of.during(), Sample::p99Millis));
        table.figure(
                "failures",
                measured.values().stream()
                        .mapToLong(of -> Sample.failuresOf(of.before()) + Sample.failuresOf(of.during()))
                        .sum());
        return new Report(table.lines(), table.figures());
    }
}
