package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.scenario.Shape;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.AppendLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Cases in which nodes with {@code members.file} lose their disks and rejoin without an operator. */
final class AdmissionCases {
    private static final Duration REST = Duration.ofSeconds(1);
    private static final Duration WAIT_MAX = Duration.ofSeconds(90);

    /** Longer than the leader waits before it replaces a silent voter. */
    private static final Duration HOLD = Duration.ofSeconds(8);

    private static final String REMEDY = "statehoused salvage";
    private static final String CHANGING = "changing the membership";
    private static final String EMPTY_MAJORITY = "empty nodes start without a majority";
    private static final String BOOTSTRAP = "bootstrap beside a survivor";
    private static final String UNCHANGED = "nothing was changed";

    private AdmissionCases() {}

    static List<ChaosCase> all() {
        return List.of(
                ChaosCase.of(
                                "F66",
                                "a node that lost its disk admits itself during partitions",
                                Plans.once(
                                        Duration.ZERO,
                                        REST,
                                        emptyNodeBesideStaleFollower(),
                                        leaderIsolatedDuringAdmission()))
                        .on(DiskCases.LITTLE_LOG.withNetwork().withMembersFile(3))
                        .under(AppendLoad::new)
                        .demanding(Demands.nothingAcknowledgedDuring(EMPTY_MAJORITY, Duration.ZERO)),
                ChaosCase.of(
                                "F67",
                                "two of three disks are lost: no cluster is founded, and it heals when one returns",
                                Plans.once(Duration.ZERO, REST, majorityLost()))
                        .on(Shape.PLAIN.withMembersFile(3))
                        .under(AppendLoad::new)
                        .demanding(
                                Demands.nothingAcknowledgedDuring(EMPTY_MAJORITY, Duration.ZERO),
                                Demands.saw(BOOTSTRAP, UNCHANGED)),
                ChaosCase.of(
                                "F68",
                                "two of five disks are lost, one of them the leader's, and both nodes admit themselves",
                                Plans.once(Duration.ZERO, REST, minorityLost()))
                        .on(DiskCases.LITTLE_LOG.withMembersFile(5))
                        .under(AppendLoad::new));
    }

    /** If the empty node voted under its old identity, it would elect a follower that lacks acknowledged commits. */
    private static Fault emptyNodeBesideStaleFollower() {
        return new Fault("a lost disk and a lagging follower, cut off from the leader", scene -> {
            NodeProcess leader = scene.cluster().awaitLeader();
            NodeProcess stale = others(scene, leader).getFirst();
            NodeProcess lost = others(scene, leader).getLast();
            scene.network().part(scene.numberOf(leader), scene.numberOf(stale));
            Await.value(stale + " lags", WAIT_MAX, () -> Evidence.lagging(scene, stale, leader));
            scene.network().part(scene.numberOf(leader), scene.numberOf(lost));
            scene.kill(lost);
            startWithoutMajority(scene, List.of(lost), () -> {});
            return new Harm(lost.id(), () -> Evidence.steppedDown(scene, leader), () -> reconnect(scene));
        });
    }

    private static Fault leaderIsolatedDuringAdmission() {
        return new Fault("the leader is isolated while it admits a node", scene -> {
            NodeProcess lost = Victim.FOLLOWER.pick(scene);
            Map<NodeProcess, Long> changes =
                    others(scene, lost).stream().collect(Collectors.toMap(node -> node, node -> node.logged(CHANGING)));
            loseDisks(scene, List.of(lost));
            NodeProcess leader = Await.value(
                    "a leader admits " + lost,
                    WAIT_MAX,
                    () -> changes.entrySet().stream()
                            .filter(before -> before.getKey().logged(CHANGING) > before.getValue())
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse(null));
            scene.network().isolate(scene.numberOf(leader));
            return new Harm(leader.id(), () -> Evidence.steppedDown(scene, leader), () -> reconnect(scene));
        });
    }

    private static Fault majorityLost() {
        return new Fault("two of three disks lost", scene -> {
            NodeProcess survivor = Victim.FOLLOWER.pick(scene);
            List<NodeProcess> lost = others(scene, survivor);
            NodeProcess returning = lost.get(scene.random().nextInt(lost.size()));
            Path unmounted = returning.dataDirectory().resolveSibling("unmounted");
            lost.forEach(scene::kill);
            Io.write(() -> Files.move(returning.dataDirectory(), unmounted));
            startWithoutMajority(scene, lost, () -> {
                String output = survivor.bootstrap();
                scene.marks().seen(BOOTSTRAP, output.contains(UNCHANGED) ? UNCHANGED : output);
            });
            return new Harm(
                    Evidence.ids(lost, ", "),
                    () -> lost.stream().noneMatch(NodeProcess::isReady) ? "neither is ready" : null,
                    () -> {
                        scene.kill(returning);
                        returning.wipe();
                        Io.write(() -> Files.move(unmounted, returning.dataDirectory()));
                        scene.reviveAll(lost);
                    });
        });
    }

    private static Fault minorityLost() {
        return new Fault("two of five disks lost", scene -> {
            NodeProcess leader = scene.cluster().awaitLeader();
            long term = scene.termOf(leader);
            List<NodeProcess> lost = List.of(leader, others(scene, leader).getFirst());
            loseDisks(scene, lost);
            return new Harm(
                    Evidence.ids(lost, ", "),
                    () -> Evidence.newLeader(scene, leader, term),
                    scene.cluster()::awaitReady);
        });
    }

    /** A fault of its own, so that the judge knows the period in which nothing may be acknowledged. */
    private static void startWithoutMajority(Scene scene, List<NodeProcess> stopped, Runnable meanwhile) {
        var fault = new Fault(EMPTY_MAJORITY, same -> {
            loseDisks(scene, stopped);
            stopped.forEach(NodeProcess::awaitListening);
            return new Harm(
                    Evidence.ids(stopped, ", "),
                    () -> stopped.stream().allMatch(node -> node.logged(REMEDY) > 0) ? "each names the remedy" : null,
                    () -> {});
        });
        scene.strikeAround(fault, () -> {
            meanwhile.run();
            scene.rest(HOLD);
        });
    }

    /** Restarts the nodes on empty directories, with unchanged settings. */
    private static void loseDisks(Scene scene, List<NodeProcess> nodes) {
        nodes.forEach(scene::kill);
        nodes.forEach(NodeProcess::wipe);
        nodes.forEach(scene::revive);
    }

    private static void reconnect(Scene scene) {
        scene.network().healAll();
        scene.cluster().awaitReady();
    }

    private static List<NodeProcess> others(Scene scene, NodeProcess node) {
        return scene.cluster().nodes().stream().filter(other -> other != node).toList();
    }
}
