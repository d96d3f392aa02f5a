package io.statehouse.cluster.bench;

import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.peer.Peer;
import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import io.statehouse.cluster.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures all systems in alternating rounds. Only one system is under load at a time, and their order rotates, so that
 * background noise affects all of them alike.
 */
final class ComparisonRun {
    /** The other servers have no JIT compiler, so only the driver needs to warm up. */
    static final Duration OTHERS_PRIMING_MAX = Duration.ofSeconds(30);

    private final Map<PeerKind, Peer> peers;
    private final Plan plan;
    private final Consumer<String> progress;

    /**
     * The workloads, numbers of callers and rounds to measure.
     *
     * @param priming how long each system runs each workload to warm up the JVM, divided among the numbers of callers
     */
    record Plan(
            List<PeerWorkload> workloads,
            List<Integer> callers,
            int rounds,
            Duration priming,
            Duration warmup,
            Duration measured) {}

    ComparisonRun(Map<PeerKind, Peer> peers, Plan plan, Consumer<String> progress) {
        this.peers = new EnumMap<>(peers);
        this.plan = plan;
        this.progress = progress;
    }

    List<Figure> run() {
        List<Figure> figures = new ArrayList<>();
        // Histories are read first, while the stores contain little else.
        for (PeerWorkload workload : plan.workloads().stream().sorted().toList()) {
            List<Integer> steps = workload.isForOne() ? List.of(1) : plan.callers();
            peers.keySet().forEach(kind -> prime(kind, workload, steps));
            steps.forEach(callers -> figures.addAll(compare(workload, callers)));
        }
        return figures;
    }

    /** Each number of callers runs different code. The order is reversed, so that the first to be measured is primed last. */
    private void prime(PeerKind kind, PeerWorkload workload, List<Integer> steps) {
        Duration all = kind == PeerKind.STATEHOUSE
                ? plan.priming()
                : Collections.min(List.of(plan.priming(), OTHERS_PRIMING_MAX));
        for (int callers : steps.reversed()) {
            if (!all.isZero()) {
                progress.accept(workload.word() + ", " + callers + " callers, warming up " + kind.word() + " ...");
                var _ = peer(kind).measure(workload, new Schedule(callers, Duration.ZERO, all.dividedBy(steps.size())));
            }
        }
    }

    private List<Figure> compare(PeerWorkload workload, int callers) {
        List<PeerKind> kinds = List.copyOf(peers.keySet());
        Map<PeerKind, List<Sample>> samples = new EnumMap<>(PeerKind.class);
        List<PeerKind> turns = new ArrayList<>(kinds);
        for (int round = 1; round <= plan.rounds(); round++) {
            for (PeerKind kind : turns) {
                Sample sample = peer(kind).measure(workload, new Schedule(callers, plan.warmup(), plan.measured()));
                samples.computeIfAbsent(kind, _ -> new ArrayList<>()).add(sample);
                progress.accept(String.format(
                        Locale.ROOT,
                        "%s, %d callers, round %d of %d, %s: %,.0f %s",
                        workload.word(),
                        callers,
                        round,
                        plan.rounds(),
                        kind.word(),
                        sample.perSecond(),
                        workload.unit()));
            }
            Collections.rotate(turns, -1);
        }
        return kinds.stream()
                .map(kind -> new Figure(workload, callers, kind, samples.getOrDefault(kind, List.of())))
                .toList();
    }

    private Peer peer(PeerKind kind) {
        Peer peer = peers.get(kind);
        if (peer == null) {
            throw new IllegalStateException(kind.word() + " was not started");
        }
        return peer;
    }
}
