package io.statehouse.cluster.bench;

import io.statehouse.cluster.Ground;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.report.ComparisonTable;
import io.statehouse.cluster.bench.trace.CommitTrace;
import io.statehouse.cluster.bench.trace.LoneCaller;
import io.statehouse.cluster.bench.trace.Marks;
import io.statehouse.cluster.bench.trace.Marks.Mark;
import io.statehouse.cluster.bench.trace.Place;
import io.statehouse.cluster.bench.trace.ProcessRole;
import io.statehouse.cluster.bench.trace.ThreadTimes;
import io.statehouse.cluster.bench.trace.TraceAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "trace",
        mixinStandardHelpOptions = true,
        description = {
            "The way of a lone caller's commit: which thread comes to which place how many µs after the call, and what each",
            "thread takes of the processor. Medians of many commits on three nodes; of the followers the one that answers first."
        })
final class TraceCommand extends Benchmark {
    /** The marks of this many seconds fit in the trace buffer. */
    static final int TRACED_SECONDS_MAX = 60;

    private static final double NANOS_PER_MICRO = 1e3;

    /** Threads that use less CPU time per commit are omitted. */
    private static final long NANOS_MIN = 1_000;

    @Option(names = "--seconds", paramLabel = "N", description = "How long the caller commits. Default: 5.")
    int seconds = 5;

    @Option(
            names = "--priming",
            paramLabel = "N",
            description = "Seconds of load before, while the processes compile what they need. Default: 60.")
    int priming = 60;

    @Option(names = "--node-flags", paramLabel = "FLAGS", description = "For the JVM of each node. Default: -Xmx1g.")
    String nodeFlags = "-Xmx1g";

    @Override
    void check() {
        within(seconds, "--seconds", TRACED_SECONDS_MAX);
        within(priming, "--priming", SECONDS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) throws IOException {
        String flag = TraceAgent.flag(directory);
        var settings = Map.of("STATEHOUSE_JVM_OPTS", nodeFlags + " " + flag);
        try (var cluster = ProcessCluster.start(directory.resolve("nodes"), settings, Ground.PLAIN);
                var caller = LoneCaller.start(cluster.endpoints(), flag, directory.resolve("caller.log"))) {
            caller.prime(priming);
            progress("primed for " + priming + " s");
            caller.commit(1);
            List<Traced> processes = processes(cluster, caller);
            long began = System.nanoTime();
            caller.commit(seconds);
            Map<String, Map<String, ThreadTimes.Used>> threads = new LinkedHashMap<>();
            processes.forEach(
                    process -> threads.put(process.name(), process.before().untilNow()));
            if (!processes(cluster, caller).stream().map(Traced::name).toList().equals(List.copyOf(threads.keySet()))) {
                throw new IllegalStateException("the leader has changed; measure again");
            }
            return report(trace(directory, processes, began), threads);
        }
    }

    /** A traced process and its thread times before the measurement. */
    private record Traced(ProcessRole role, String name, ThreadTimes before) {}

    private static List<Traced> processes(ProcessCluster cluster, LoneCaller caller) {
        NodeProcess leader = cluster.awaitLeader();
        List<Traced> processes = new ArrayList<>();
        processes.add(new Traced(ProcessRole.CLIENT, "client", ThreadTimes.of(caller.pid())));
        processes.add(new Traced(ProcessRole.LEADER, "leader " + leader, ThreadTimes.of(leader.pid())));
        cluster.nodes().stream()
                .filter(node -> !node.equals(leader))
                .forEach(node -> processes.add(
                        new Traced(ProcessRole.FOLLOWER, "follower " + node, ThreadTimes.of(node.pid()))));
        return processes;
    }

    /** Builds the trace with the follower that responds first, because the commit waits for that one. */
    private static CommitTrace trace(Path directory, List<Traced> processes, long sinceNanos) {
        Map<ProcessRole, List<Mark>> marks = new EnumMap<>(ProcessRole.class);
        List<CommitTrace> traces = new ArrayList<>();
        for (Traced process : processes) {
            marks.put(
                    process.role(),
                    Marks.read(TraceAgent.marks(directory, process.before().pid())));
            if (process.role() == ProcessRole.FOLLOWER) {
                traces.add(CommitTrace.of(marks, sinceNanos));
            }
        }
        return Collections.min(
                traces, Comparator.comparingDouble(trace -> trace.micros(ProcessRole.FOLLOWER, Place.REPLY)));
    }

    private static Report report(CommitTrace trace, Map<String, Map<String, ThreadTimes.Used>> threads) {
        List<List<String>> steps = new ArrayList<>(List.of(List.of("µs", "p90", "process", "thread", "", "place")));
        trace.steps()
                .forEach(step -> steps.add(List.of(
                        number(step.micros()),
                        number(step.microsOfMost()),
                        step.role().name().toLowerCase(Locale.ROOT),
                        step.thread(),
                        step.place().act(),
                        step.place().toString())));
        List<List<String>> costs = new ArrayList<>(List.of(List.of("cpu µs", "switches", "process", "thread")));
        threads.forEach((process, used) -> {
            costs.add(cost(
                    process,
                    "all",
                    used.values().stream().reduce(ThreadTimes.Used.NONE, ThreadTimes.Used::plus),
                    trace));
            used.entrySet().stream()
                    .sorted(Comparator.comparingLong(
                            thread -> -thread.getValue().nanos()))
                    .filter(thread -> thread.getValue().nanos() > trace.commits() * NANOS_MIN)
                    .forEach(thread -> costs.add(cost(process, thread.getKey(), thread.getValue(), trace)));
        });
        List<String> lines = new ArrayList<>(List.of("", "the way of a commit, of " + trace.commits()));
        lines.addAll(ComparisonTable.columns(steps));
        lines.addAll(List.of("", "what a commit takes"));
        lines.addAll(ComparisonTable.columns(costs));
        return new Report(lines, Map.of("commits", trace.commits(), "way", steps, "threads", costs));
    }

    private static List<String> cost(String process, String thread, ThreadTimes.Used used, CommitTrace trace) {
        return List.of(
                number(used.nanos() / NANOS_PER_MICRO / trace.commits()),
                String.format(Locale.ROOT, "%.1f", (double) used.switches() / trace.commits()),
                process,
                thread);
    }

    private static String number(double micros) {
        return String.format(Locale.ROOT, "%.0f", micros);
    }
}
