package io.statehouse.cluster.chaos.cases;

import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.fault.FakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Faults that kill, pause or restart processes, transfer leadership, or make clocks jump. */
final class ProcessFaults {
    private static final String LOG_TIME = "the time commits are stamped with";
    private static final String TRUE = "true";

    /** Log time matches this machine's clock, within a tolerance for load. */
    static final Acceptance LOG_TIME_IS_TRUE = Demands.saw(LOG_TIME, TRUE);

    private static final long LATENESS_MILLIS_MAX = 10_000;
    private static final String CLOCK_IS_FAR = "this node's clock differs";
    private static final int FLICKERS_MIN = 3;

    private ProcessFaults() {}

    /** Kills a process as a crash would, and restarts it. */
    static Fault kill(Victim victim) {
        return new Fault("kill " + victim, scene -> {
            var leader = scene.cluster().awaitLeader();
            var node = victim.pick(scene);
            long term = scene.termOf(leader);
            scene.kill(node);
            return new Harm(
                    node.id(),
                    () -> node == leader ? Evidence.newLeader(scene, node, term) : Evidence.exit(node),
                    () -> scene.restart(node));
        });
    }

    /** Kills several processes simultaneously, and restarts them. */
    static Fault killMany(int count) {
        return new Fault("kill " + count + " nodes", scene -> {
            List<NodeProcess> victims = new ArrayList<>(scene.cluster().nodes());
            Collections.shuffle(victims, Random.from(scene.random()));
            List<NodeProcess> killed = List.copyOf(victims.subList(0, count));
            killed.forEach(scene::excuse);
            killed.parallelStream().forEach(NodeProcess::kill);
            return new Harm(
                    Evidence.ids(killed, " "),
                    () -> killed.stream().allMatch(node -> Evidence.exit(node) != null) ? "all of them ended" : null,
                    () -> scene.reviveAll(killed));
        });
    }

    /** Stops a process gracefully, and restarts it. */
    static Fault restart(NodeProcess node) {
        return new Fault("restart", scene -> {
            scene.excuse(node);
            int status = node.terminate();
            return new Harm(
                    node.id(),
                    () -> status == NodeProcess.STOPPED_BY_REQUEST ? node.id() + " stopped when asked to" : null,
                    () -> scene.restart(node));
        });
    }

    /** Pauses a process without its knowledge, as a long garbage collection or a suspended machine would. */
    static Fault pause(Victim victim) {
        return new Fault("pause " + victim, scene -> {
            var node = victim.pick(scene);
            node.pause();
            return new Harm(node.id(), () -> Evidence.stopped(node), node::resume);
        });
    }

    /** Toggles another fault faster than the cluster can stabilize. */
    static Fault flickering(Fault fault, Duration least, Duration most) {
        return new Fault("flickering " + fault.name(), scene -> {
            var rounds = new AtomicInteger();
            var seen = new AtomicInteger();
            var isStopping = new AtomicBoolean();
            Thread thread = Thread.ofPlatform().name("flicker").daemon().start(() -> {
                while (!isStopping.get()) {
                    Harm harm = fault.inflict().apply(scene);
                    Await.pause(scene.between(least, most));
                    seen.addAndGet(harm.evidence().get() == null ? 0 : 1);
                    rounds.incrementAndGet();
                    harm.heal().run();
                    Await.pause(scene.between(least, most));
                }
            });
            return new Harm(
                    "again and again",
                    // One round may be too short to leave evidence, so evidence from any round counts.
                    () -> rounds.get() < FLICKERS_MIN || seen.get() == 0
                            ? null
                            : "seen in force " + seen.get() + " of " + rounds.get() + " times",
                    () -> {
                        isStopping.set(true);
                        Await.end(thread);
                    });
        });
    }

    /** Transfers leadership as an operator would. */
    static Fault handover() {
        return new Fault("hand over", scene -> {
            var leader = scene.cluster().awaitLeader();
            var heir = Victim.FOLLOWER.pick(scene);
            long term = scene.termOf(leader);
            String failure = "";
            try (var client = scene.cluster().client()) {
                var _ = client.admin().transferLeadership(heir.id());
            } catch (StatehouseException e) {
                // The evidence shows whether the transfer happened anyway.
                failure = String.valueOf(e.getMessage());
            }
            String target = leader.id() + " → " + heir.id() + failure;
            return new Harm(target, () -> Evidence.newLeader(scene, leader, term), () -> {});
        });
    }

    /**
     * Moves the leader's wall clock forward or back, without changing the monotonic clock used for timeouts. Commits
     * must carry the other nodes' time. Needs clocks.
     */
    static Fault clockJump(Duration by) {
        return new Fault("clock of leader " + (by.isNegative() ? "" : "+") + by.toMinutes() + " min", scene -> {
            var leader = scene.cluster().awaitLeader();
            long before = leader.logged(CLOCK_IS_FAR);
            return clocksJump(
                    scene,
                    List.of(leader),
                    by,
                    () -> leader.logged(CLOCK_IS_FAR) > before
                            ? leader.id() + " says that its clock is far from the others'"
                            : null);
        });
    }

    /** Moves the wall clocks of a majority: the leader and one follower. */
    static Fault majorityClockJump(Duration by) {
        return new Fault("clocks of a majority " + (by.isNegative() ? "" : "+") + by.toHours() + " h", scene -> {
            NodeProcess leader = scene.cluster().awaitLeader();
            NodeProcess follower = scene.cluster().nodes().stream()
                    .filter(node -> node != leader)
                    .findFirst()
                    .orElseThrow();
            List<NodeProcess> victims = List.of(leader, follower);
            return clocksJump(
                    scene,
                    victims,
                    by,
                    () -> victims.stream().allMatch(node -> isOff(scene, node, by))
                            ? "both say so when asked for the time"
                            : null);
        });
    }

    private static Harm clocksJump(
            Scene scene, List<NodeProcess> victims, Duration by, Supplier<@Nullable String> evidence) {
        List<FakeClock> clocks = victims.stream()
                .map(node -> scene.site().clock(scene.numberOf(node)))
                .toList();
        clocks.forEach(clock -> clock.jump(by));
        return new Harm(Evidence.ids(victims, " "), evidence, () -> {
            scene.marks().seen(LOG_TIME, logTime(scene));
            clocks.forEach(clock -> clock.jump(Duration.ZERO));
        });
    }

    private static boolean isOff(Scene scene, NodeProcess node, Duration by) {
        try (StatehouseClient client = scene.cluster().client()) {
            Duration left =
                    client.admin().examine(node.directApi()).clockAhead().minus(by);
            return left.abs().compareTo(by.abs().dividedBy(2)) < 0;
        } catch (StatehouseException e) {
            return false;
        }
    }

    private static String logTime(Scene scene) {
        try (var client = scene.cluster().client();
                var replay = client.replay(ReplayQuery.allAgents().newest(1))) {
            long off = replay.next().committedAt().toEpochMilli() - System.currentTimeMillis();
            return Math.abs(off) <= LATENESS_MILLIS_MAX ? TRUE : "off by " + off + " ms";
        } catch (StatehouseException e) {
            return "unknown: " + e.getMessage();
        }
    }
}
