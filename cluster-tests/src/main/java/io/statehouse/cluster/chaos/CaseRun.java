package io.statehouse.cluster.chaos;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.Seed;
import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.HistoryMarks;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.scenario.Sentry;
import io.statehouse.cluster.chaos.scenario.Site;
import io.statehouse.cluster.chaos.verdict.Judge;
import io.statehouse.cluster.chaos.verdict.RunTimeline.Phase;
import io.statehouse.cluster.chaos.workload.CallTally;
import io.statehouse.cluster.chaos.workload.Traffic;
import io.statehouse.cluster.chaos.workload.Workload;
import io.statehouse.cluster.check.Checks;
import io.statehouse.cluster.check.history.HistoryLine.Setting;
import io.statehouse.cluster.check.history.HistoryReader;
import io.statehouse.cluster.check.history.HistoryWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs a case once, from an empty directory to a complete history, without judging it. */
final class CaseRun {
    /** Names of the history settings that identify the run. */
    static final String CASE = "case";

    static final String SEED = "seed";

    /** The judge compares the commits in this period before the faults with those in this period before the audit. */
    private static final Duration WINDOW = Duration.ofSeconds(2);

    /** The time that a loaded machine gets to meet the minimum requirements of a run. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration RECOVERY_MAX = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);
    private static final double RECOVERED_SHARE = 0.95;

    /** More than one, because a commit that was acknowledged before the recovery phase may be counted in it. */
    private static final long RECOVERED_COMMITS_MIN = 20;

    private static final long FACTS_MIN = 10;

    /** Random streams other than those of the processes, which use small numbers. */
    private static final int PLAN_PART = 1_000;

    private static final int SITE_PART = 2_000;

    private final ChaosCase subject;
    private final RunOptions options;
    private final Path directory;
    private final Seed seed;
    private final Progress progress;

    CaseRun(ChaosCase subject, RunOptions options, Path directory, Progress progress) {
        this.subject = subject;
        this.options = options;
        this.directory = directory;
        this.seed = Seed.exactly(options.seed());
        this.progress = progress;
    }

    Path historyFile() {
        return directory.resolve("run" + HistoryReader.SUFFIX);
    }

    /** Runs the case. Failures are recorded in the history for the judge. */
    void run() throws IOException {
        long began = System.nanoTime();
        try (var history = HistoryWriter.create(historyFile(), () -> System.nanoTime() - began)) {
            List<Workload> workloads =
                    subject.workloads().stream().map(Supplier::get).toList();
            describe(history, workloads);
            try {
                run(history, workloads);
            } catch (RuntimeException | AssertionError e) {
                history.write(new Setting(Judge.BROKEN_OFF, String.valueOf(e)));
                progress.failed(e);
            }
        }
    }

    private void describe(HistoryWriter history, List<Workload> workloads) {
        var checkers = new TreeSet<>(List.of("commit-ts", "replay", "witness"));
        workloads.forEach(workload -> checkers.add(workload.checker()));
        var settings = new TreeMap<String, String>();
        workloads.forEach(workload -> settings.putAll(workload.settings()));
        settings.put(CASE, subject.id());
        settings.put(SEED, Long.toString(options.seed()));
        settings.put(Checks.REQUIRE, String.join(",", checkers));
        settings.put(Checks.MINIMUM, Long.toString(FACTS_MIN));
        settings.put(Judge.NODES, Integer.toString(subject.shape().size()));
        settings.put(Judge.TRAFFIC, Integer.toString(options.trafficMin()));
        settings.put(Judge.DEADLINE, Long.toString(Traffic.CALL_MAX.toMillis()));
        settings.forEach((name, value) -> history.write(new Setting(name, value)));
    }

    private void run(HistoryWriter history, List<Workload> workloads) {
        progress.phase("starting " + subject.shape().size() + " nodes");
        try (var site = Site.build(subject.shape(), directory, part -> seed.random(SITE_PART + part));
                var cluster = ProcessCluster.start(directory, site.settings(), site)) {
            Map<String, String> nodes =
                    cluster.nodes().stream().collect(Collectors.toMap(NodeProcess::api, NodeProcess::id));
            var tally = new CallTally();
            var setting = new Traffic.Setting(nodes, history, tally, seed::random, subject.isEachNodeAsked());
            var stage = new Scene.Stage(cluster, site, new HistoryMarks(history), tally, setting::outsider);
            cluster.awaitLeader();
            var traffic = Traffic.start(workloads, setting);
            try {
                warmUp(stage);
                strikeAndRecover(stage);
                progress.phase("asking every node");
            } finally {
                traffic.stop();
            }
            new FinalReads(cluster, history, nodes).take(tally.doubts(), traffic);
            stage.marks().phase(Phase.DONE);
        }
    }

    private void warmUp(Scene.Stage stage) {
        stage.marks().phase(Phase.WARM_UP);
        progress.phase("warming up", stage, WINDOW);
        Await.pause(WINDOW);
        awaitEnough(PATIENCE, () -> stage.tally().commits() >= options.trafficMin());
    }

    private void strikeAndRecover(Scene.Stage stage) {
        Duration time = options.faultTime() == null ? subject.faultTime() : options.faultTime();
        var scene = new Scene(stage, seed.random(PLAN_PART), time);
        CallTally tally = stage.tally();
        try (var sentry = new Sentry(scene)) {
            Await.until("a leader is seen", PATIENCE, () -> sentry.term() > 0);
            long usual = tally.commitsWithin(WINDOW);
            stage.marks().phase(Phase.FAULTS);
            long before = tally.commits();
            progress.phase("striking faults", stage, time);
            progress.watch(sentry);
            subject.plan().run(scene);
            stage.cluster().awaitReady();
            stage.marks().phase(Phase.RECOVERY);
            long healed = tally.commits();
            progress.phase("recovering", stage, RECOVERY_MAX);
            awaitEnough(WINDOW, () -> stage.marks().sinceHealed().compareTo(WINDOW) >= 0);
            // The judge fails a run without commits in this phase, so a loaded machine gets the full timeout.
            long enough = Math.max(before + options.trafficMin(), healed + RECOVERED_COMMITS_MIN);
            awaitEnough(PATIENCE, () -> tally.commits() >= enough);
            awaitEnough(RECOVERY_MAX, () -> tally.commitsWithin(WINDOW) >= usual * RECOVERED_SHARE);
            // Mark this immediately, because the judge measures backward from here.
            stage.marks().phase(Phase.AUDIT);
        }
    }

    /** Waits a bounded time for enough traffic. The judge reports a shortfall. */
    private static void awaitEnough(Duration most, BooleanSupplier isEnough) {
        long begin = System.nanoTime();
        while (!isEnough.getAsBoolean() && System.nanoTime() - begin < most.toNanos()) {
            Await.pause(LOOK_EVERY);
        }
    }
}
