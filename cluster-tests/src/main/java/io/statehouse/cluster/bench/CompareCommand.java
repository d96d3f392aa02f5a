package io.statehouse.cluster.bench;

import io.statehouse.cluster.Shell;
import io.statehouse.cluster.bench.peer.Peer;
import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import io.statehouse.cluster.bench.report.Comparison;
import io.statehouse.cluster.bench.report.ComparisonJson;
import io.statehouse.cluster.bench.report.ComparisonTable;
import io.statehouse.cluster.bench.report.Plots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = {
            "Puts the same load on Statehouse and etcd, one after another in every round.",
            "Callers wait for each response (a closed loop)."
        },
        footer = {"", "Example: ./scripts/bench compare --rounds 3 --concurrency 1,64 --workloads commit --svg plots"})
final class CompareCommand extends PeerBenchmark {
    static final int CALLERS_MAX = 4_096;

    private static final Duration CALL_MAX = Duration.ofSeconds(30);

    @Option(names = "--rounds", paramLabel = "N", description = "How often each is measured. Default: 5.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "How long each time. Default: 5.")
    int seconds = 5;

    @Option(names = "--warmup", paramLabel = "N", description = "Seconds before that which do not count. Default: 2.")
    int warmup = 2;

    @Option(
            names = "--priming",
            paramLabel = "N",
            description =
                    "Seconds of unmeasured load before each workload, divided among the numbers of callers; 0 = none. Systems other than Statehouse get 30 at most. Default: 30.")
    int priming = 30;

    @Option(names = "--concurrency", paramLabel = "N,…", description = "Callers. Default: 1,16,64,256,1024.")
    String concurrency = "1,16,64,256,1024";

    @Option(
            names = "--workloads",
            paramLabel = "W,…",
            description = "Of history, get, commit, transaction. Default: all.")
    String workloads = "history,get,commit,transaction";

    @Option(names = "--systems", paramLabel = "S,…", description = "Of statehouse, etcd. Default: all.")
    String systems = "statehouse,etcd";

    @Option(names = "--svg", paramLabel = "DIR", description = "Writes each plot as an SVG file there, too.")
    @Nullable
    Path svg;

    @Override
    List<PeerKind> kinds() {
        return list(systems, "--systems", PeerKind::of);
    }

    private ComparisonRun.Plan plan() {
        return new ComparisonRun.Plan(
                list(workloads, "--workloads", PeerWorkload::of),
                list(concurrency, "--concurrency", word -> number(word, "--concurrency", CALLERS_MAX)),
                within(rounds, "--rounds", ROUNDS_MAX),
                Duration.ofSeconds(priming == 0 ? 0 : within(priming, "--priming", SECONDS_MAX)),
                Duration.ofSeconds(within(warmup, "--warmup", SECONDS_MAX)),
                Duration.ofSeconds(within(seconds, "--seconds", SECONDS_MAX)));
    }

    @Override
    void check() {
        var unusedPlan = plan();
        var unusedKinds = kinds();
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        Map<PeerKind, Peer> peers = new EnumMap<>(PeerKind.class);
        try {
            for (PeerKind kind : kinds()) {
                progress("starting " + kind.word() + " ...");
                Peer peer = kind.start(new Peer.Setup(directory, nodeFlags, CALL_MAX, 0));
                peers.put(kind, peer);
                peer.fill();
                conditions.put(kind.word(), peer.version() + ", three nodes");
            }
            conditions.put("nodes of Statehouse", "JVM flags " + nodeFlags);
            conditions.put("driver", "one process, one virtual thread per caller");
            conditions.put(
                    "rounds",
                    rounds + " of " + seconds + " s after " + warmup
                            + " s of warm-up, systems in turn; each workload was done before by each for " + priming
                            + " s (other systems " + ComparisonRun.OTHERS_PRIMING_MAX.toSeconds()
                            + " s at most), divided among the numbers of callers");
            var comparison = new Comparison(new ComparisonRun(peers, plan(), this::progress).run());
            if (svg != null) {
                Path drawings = Shell.directory(svg);
                Plots.files(comparison).forEach((name, text) -> write(drawings.resolve(name), text));
            }
            return new Report(ComparisonTable.of(comparison), ComparisonJson.of(comparison));
        } finally {
            peers.values().forEach(Peer::close);
        }
    }
}
