package io.statehouse.cluster.chaos.workload;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.statehouse.client.ClientOptions;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.check.history.HistoryWriter;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.statemachine.CommitTs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** Runs all workloads of a run, with one thread per process, until stopped. */
public final class Traffic {
    /** The Java client's call timeout. */
    public static final Duration CALL_MAX = Duration.ofSeconds(4);

    /**
     * The interval between actions, across all processes. Three nodes and their callers share two cores, so more load
     * would only measure CPU contention and starve restarting nodes.
     */
    private static final Duration BETWEEN_ACTS = Duration.ofMillis(10);

    // A timeout shorter than a failover, so that unknown outcomes really occur.
    private static final Duration HASTY = Duration.ofMillis(500);
    private static final Duration TRY = Duration.ofMillis(400);
    private static final Duration STOP_MAX = Duration.ofSeconds(30);

    private final List<Workload> workloads;
    private final Setting setting;
    private final long beatNanos;
    private final List<Worker> workers = new ArrayList<>();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopping;

    private Traffic(List<Workload> workloads, Setting setting) {
        this.workloads = workloads;
        this.setting = setting;
        this.beatNanos = BETWEEN_ACTS.toNanos()
                * workloads.stream().mapToInt(workload -> workload.processes).sum();
    }

    /**
     * The targets of the traffic and its recorders.
     *
     * @param nodes node ids by address, in order
     * @param random provides a random generator for each process number
     * @param isEachNodeAsked whether some clients are pinned to one node
     */
    public record Setting(
            Map<String, String> nodes,
            HistoryWriter history,
            CallTally tally,
            IntFunction<RandomGenerator> random,
            boolean isEachNodeAsked) {
        /** Returns a client outside the workload processes, with the full call timeout. */
        public RecordedClient outsider() {
            var recorder = new Recorder(history, tally, 0, Load.MIXED);
            var options = ClientOptions.of(String.join(",", addresses())).callTimeout(CALL_MAX);
            return new RecordedClient(recorder, nodes, options);
        }

        private List<String> addresses() {
            return nodes.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    private record Worker(Workload workload, Workload.Actor actor, Desk desk, Thread thread) {}

    /** Prepares every workload and starts all processes. */
    public static Traffic start(List<Workload> workloads, Setting setting) {
        var traffic = new Traffic(List.copyOf(workloads), setting);
        int process = 0;
        for (Workload workload : workloads) {
            try (Desk desk = traffic.desk(process, workload)) {
                workload.prepare(desk);
            }
        }
        for (Workload workload : workloads) {
            for (int i = 0; i < workload.processes; i++) {
                traffic.hire(++process, workload);
            }
        }
        return traffic;
    }

    private Desk desk(int process, Workload workload) {
        var recorder = new Recorder(setting.history(), setting.tally(), process, workload.load);
        var addresses = setting.addresses();
        var patience = process % 2 == 0 ? CALL_MAX : HASTY;
        return new Desk(
                process,
                client(recorder, addresses, patience),
                addresses.stream()
                        .map(address ->
                                client(recorder, setting.isEachNodeAsked() ? List.of(address) : addresses, patience))
                        .toList(),
                addresses,
                addresses.stream()
                        .map(address -> Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                                .build())
                        .toList(),
                recorder,
                setting.random().apply(process),
                () -> isStopping);
    }

    private RecordedClient client(Recorder recorder, List<String> addresses, Duration patience) {
        var options = ClientOptions.of(String.join(",", addresses))
                .callTimeout(patience)
                .tryTimeout(TRY);
        return new RecordedClient(recorder, setting.nodes(), options);
    }

    private void hire(int process, Workload workload) {
        Desk desk = desk(process, workload);
        Workload.Actor actor = workload.hire(desk);
        var thread = Thread.ofPlatform()
                .name("process-" + process)
                .daemon()
                .uncaughtExceptionHandler((dead, failure) -> failures.add(failure))
                .start(() -> {
                    while (!isStopping) {
                        actor.act();
                        Await.pause(untilNextBeat());
                    }
                });
        workers.add(new Worker(workload, actor, desk, thread));
    }

    /**
     * Returns the time until all processes next act together. Races need concurrent calls, and at this low rate
     * independently timed calls would rarely overlap.
     */
    private Duration untilNextBeat() {
        return Duration.ofNanos(beatNanos - Math.floorMod(System.nanoTime(), beatNanos));
    }

    /** Stops making calls, and lets those in flight finish. */
    public void stop() {
        isStopping = true;
        for (Worker worker : workers) {
            try {
                if (!worker.thread().join(STOP_MAX)) {
                    throw new AssertionError(worker.thread().getName() + " hangs in a call beyond its deadline");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while the traffic was stopping", e);
            }
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("a process failed", failures.peek());
        }
    }

    /** Ends the processes' watches after {@link #stop}, given that {@code last} is the final commit. */
    public void finish(CommitTs last) {
        Workload concluded = null;
        for (Worker worker : workers) {
            worker.actor().finish(last);
            if (!worker.workload().equals(concluded)) {
                concluded = worker.workload();
                concluded.conclude(worker.desk());
            }
            worker.desk().close();
        }
    }

    public List<Workload> workloads() {
        return workloads;
    }
}
