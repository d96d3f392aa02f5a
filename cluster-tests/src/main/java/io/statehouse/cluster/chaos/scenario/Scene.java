package io.statehouse.cluster.chaos.scenario;

import io.statehouse.client.ClusterStatus;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.chaos.workload.CallTally;
import io.statehouse.cluster.chaos.workload.RecordedClient;
import io.statehouse.cluster.fault.NetworkLab;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/** The context of a fault plan: a cluster under load, its infrastructure, and the remaining time. */
public final class Scene {
    /**
     * The longest wait for evidence of a fault. A loaded machine is slow to start a process that will refuse to run,
     * and a cluster stalled by another fault shows nothing until it resumes. It is well below {@link #READY_MAX},
     * because an unobserved fault may keep a node from becoming ready.
     */
    private static final Duration SEEN_MAX = Duration.ofSeconds(40);

    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private final Stage stage;
    private final RandomGenerator random;
    private final long endNanos;
    private final Set<String> excused;

    /** The state shared by all phases of a run. */
    public record Stage(
            ProcessCluster cluster, Site site, HistoryMarks marks, CallTally tally, Supplier<RecordedClient> clients) {}

    /** Creates a scene that ends {@code time} from now. */
    public Scene(Stage stage, RandomGenerator random, Duration time) {
        this(stage, random, System.nanoTime() + time.toNanos(), ConcurrentHashMap.newKeySet());
    }

    private Scene(Stage stage, RandomGenerator random, long endNanos, Set<String> excused) {
        this.stage = stage;
        this.random = random;
        this.endNanos = endNanos;
        this.excused = excused;
    }

    /** Returns a copy for another thread, with its own random generator derived from this one's. */
    public Scene split() {
        var own = RandomGeneratorFactory.of("L64X128MixRandom").create(random.nextLong());
        return new Scene(stage, own, endNanos, excused);
    }

    /** Returns a client of all nodes for the plan's own calls, which are recorded too. The caller must close it. */
    public RecordedClient hireClient() {
        return stage.clients().get();
    }

    public ProcessCluster cluster() {
        return stage.cluster();
    }

    public Site site() {
        return stage.site();
    }

    public NetworkLab network() {
        return stage.site().network();
    }

    public HistoryMarks marks() {
        return stage.marks();
    }

    public CallTally tally() {
        return stage.tally();
    }

    /** Returns the plan's random generator, derived from the run's seed. */
    public RandomGenerator random() {
        return random;
    }

    /** Returns a random duration between the bounds. */
    public Duration between(Duration least, Duration most) {
        return Duration.ofNanos(random.nextLong(least.toNanos(), most.toNanos() + 1));
    }

    public boolean isOver() {
        return System.nanoTime() >= endNanos;
    }

    /** Returns the node's number on its site. */
    public int numberOf(NodeProcess node) {
        return cluster().numberOf(node);
    }

    /** Injects a fault, waits for its evidence and for {@code hold} to elapse, and heals it. */
    public void strike(Fault fault, Duration hold) {
        strike(fault, began -> {
            long rest = began + hold.toNanos() - System.nanoTime();
            Await.pause(Duration.ofNanos(Math.max(0, rest)));
        });
    }

    /** Injects a fault, runs an action once there is evidence of it, and heals it. */
    public void strikeAround(Fault fault, Runnable meanwhile) {
        strike(fault, began -> meanwhile.run());
    }

    private void strike(Fault fault, LongConsumer meanwhile) {
        long struckNanos = marks().nanos();
        Harm harm = fault.inflict().apply(this);
        long began = System.nanoTime();
        int number = marks().struck(fault.name(), harm.target(), struckNanos);
        try {
            awaitEvidence(harm, number, began + SEEN_MAX.toNanos());
            meanwhile.accept(began);
        } finally {
            marks().healing(number);
            harm.heal().run();
            marks().healed(number);
        }
    }

    private void awaitEvidence(Harm harm, int number, long deadlineNanos) {
        while (System.nanoTime() < deadlineNanos) {
            String evidence = harm.evidence().get();
            if (evidence != null) {
                marks().observed(number, evidence);
                return;
            }
            Await.pause(Duration.ofMillis(50));
        }
    }

    /** Pauses between two faults. */
    public void rest(Duration time) {
        Await.pause(time);
    }

    /** Marks a process's exit as expected. Only unexpected exits fail the run. */
    public void excuse(NodeProcess node) {
        excused.add(node.id());
    }

    boolean isExcused(NodeProcess node) {
        return excused.contains(node.id());
    }

    /** Kills a process immediately if it is running. */
    public void kill(NodeProcess node) {
        excuse(node);
        if (node.isAlive()) {
            node.kill();
        }
    }

    /** Starts a process if it has exited. A later {@link #awaitReady} requires it to become ready soon. */
    public void revive(NodeProcess node) {
        if (!node.isAlive()) {
            node.start(false);
        }
        forgive(node);
    }

    /** Starts all exited processes before waiting for any, because a node may need the others to become ready. */
    public void reviveAll(List<NodeProcess> nodes) {
        nodes.forEach(this::revive);
        nodes.forEach(this::awaitReady);
    }

    /** Restarts a process, killing it first if necessary, and waits until it is ready. */
    public void restart(NodeProcess node) {
        kill(node);
        reviveAll(List.of(node));
    }

    /** Reverses {@code excuse}: from now on, an exit of the process is unexpected. */
    public void forgive(NodeProcess node) {
        excused.remove(node.id());
    }

    /** Kills a node if necessary, and has it rejoin as a new peer with an empty disk. */
    public void rebuild(NodeProcess node) {
        kill(node);
        node.wipe();
        node.startJoining();
        cluster().change(operator -> operator.replaceMember(node.id()));
        forgive(node);
        awaitReady(node);
    }

    public void awaitReady(NodeProcess node) {
        Await.until(node + " is ready; see " + node.log(), READY_MAX, node::isReady);
    }

    /** Returns the node's status, or null if it does not respond. */
    public @Nullable ClusterStatus status(NodeProcess node) {
        return cluster().status(node);
    }

    /** Returns the node's term, or 0 if it does not respond. */
    public long termOf(NodeProcess node) {
        var status = status(node);
        return status == null ? 0 : status.term();
    }
}
