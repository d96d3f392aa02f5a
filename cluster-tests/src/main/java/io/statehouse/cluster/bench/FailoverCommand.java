package io.statehouse.cluster.bench;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.bench.load.Caller;
import io.statehouse.cluster.bench.load.WriteGap;
import io.statehouse.cluster.bench.peer.Peer;
import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.report.ComparisonTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description = {
            "kill -9 of the leader under load, again and again: how long no write is acknowledged.",
            "Systems take turns; each try at one node may take 1 s; only the one whose turn it is has load."
        })
final class FailoverCommand extends PeerBenchmark {
    static final int KILLS_MAX = 10_000;
    static final int ELECTION_MILLIS_MIN = 100;
    static final int ELECTION_MILLIS_MAX = 25_000;

    private static final Duration TRY_MAX = Duration.ofSeconds(1);
    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(1);

    @Option(names = "--kills", paramLabel = "N", description = "Leaders killed of each system. Default: 20.")
    int kills = 20;

    @Option(names = "--writers", paramLabel = "N", description = "Callers that write. Default: 16.")
    int writers = 16;

    @Option(names = "--systems", paramLabel = "S,…", description = "Of statehouse, etcd. Default: both.")
    String systems = "statehouse,etcd";

    @Option(
            names = "--election-millis",
            paramLabel = "N",
            description =
                    "An election begins after N to 2N ms without a leader. Default: what each system does by itself.")
    int electionMillis;

    @Override
    List<PeerKind> kinds() {
        return list(systems, "--systems", PeerKind::of);
    }

    @Override
    void check() {
        within(kills, "--kills", KILLS_MAX);
        within(writers, "--writers", WRITERS_MAX);
        if (electionMillis != 0 && (electionMillis < ELECTION_MILLIS_MIN || electionMillis > ELECTION_MILLIS_MAX)) {
            throw new IllegalArgumentException("--election-millis is " + electionMillis + "; it must be "
                    + ELECTION_MILLIS_MIN + " to " + ELECTION_MILLIS_MAX);
        }
        var unusedKinds = kinds();
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        Map<PeerKind, Peer.Replicated> started = new EnumMap<>(PeerKind.class);
        Map<String, List<Long>> gaps = new LinkedHashMap<>();
        try {
            for (PeerKind kind : kinds()) {
                var setup = new Peer.Setup(directory, nodeFlags, TRY_MAX, electionMillis);
                started.put(kind, (Peer.Replicated) kind.start(setup));
            }
            for (int kill = 1; kill <= kills; kill++) {
                for (var system : started.entrySet()) {
                    String name = system.getKey().word();
                    long millis = gapOf(system.getValue());
                    gaps.computeIfAbsent(name, _ -> new ArrayList<>()).add(millis);
                    progress(name + ", kill " + kill + " of " + kills + ": " + millis + " ms");
                }
            }
        } finally {
            started.values().forEach(Peer::close);
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("write gap, ms", "kills", "min", "p50", "p90", "max"));
        gaps.forEach((name, millis) -> rows.add(row(name, millis)));
        return new Report(ComparisonTable.columns(rows), gaps);
    }

    private long gapOf(Peer.Replicated peer) {
        List<Caller> callers =
                IntStream.range(0, writers).mapToObj(peer::writer).toList();
        long millis = WriteGap.around(callers, peer::killLeader).toMillis();
        peer.restart();
        Await.pause(BETWEEN_KILLS);
        return millis;
    }

    private static List<String> row(String name, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        return List.of(
                name,
                Integer.toString(sorted.size()),
                Long.toString(sorted.getFirst()),
                percentile(sorted, 0.5),
                percentile(sorted, 0.9),
                Long.toString(sorted.getLast()));
    }

    private static String percentile(List<Long> sorted, double share) {
        return Long.toString(sorted.get((int) Math.ceil(share * sorted.size()) - 1));
    }
}
