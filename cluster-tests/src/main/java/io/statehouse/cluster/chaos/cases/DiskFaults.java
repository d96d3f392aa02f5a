package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.fault.Injection;
import io.statehouse.cluster.fault.LoopDisk;
import io.statehouse.cluster.fault.SyscallInjector;
import io.statehouse.raft.ExitCode;
import java.time.Duration;
import java.util.List;

/** Faults in which a running node's disk loses power, fills up, stalls or fails. */
final class DiskFaults {
    private static final String FULL = "a node whose disk is full";
    private static final String FAILING = "a node whose disk fails";

    /** The node exited by itself and reported the reason. */
    private static final String STOPPED = "stopped with " + ExitCode.STORAGE_FAILED;

    /** The node's exit hung in a library, which can happen without a native linker, and its guard killed it. */
    private static final String GUARDED = "stopped and killed by its guard";

    /** The node had enough space already allocated. */
    private static final String SERVES = "runs on";

    /** Every node with a full disk stopped cleanly or kept running. */
    static final Acceptance FULL_IS_BORNE = Demands.saw(FULL, STOPPED, GUARDED, SERVES);

    /** Every node with a failing disk stopped cleanly. */
    static final Acceptance FAILING_IS_NOTICED = Demands.saw(FAILING, STOPPED, GUARDED);

    /** Longer than a node keeps applied state unflushed, so by then it has noticed the full disk. */
    private static final Duration FULL_MAX = Duration.ofSeconds(8);

    /** Long enough for the other nodes to elect a leader and commit. */
    private static final Duration WITHOUT_IT = Duration.ofSeconds(3);

    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final int KILLED = 128 + 9;

    /** Deleting a file or truncating the log frees a few blocks, but any useful write needs more than this. */
    private static final long FULL_BYTES_MAX = 1 << 20;

    private DiskFaults() {}

    /**
     * Kills a follower just before a system call takes effect. It must then restart from its disk without help.
     *
     * @param calls system call names, separated by commas
     * @param numberMax the call is chosen at random among this many first calls of a thread
     */
    static Fault crashPoint(String calls, int numberMax) {
        return new Fault("kill follower at " + calls, scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            scene.excuse(node);
            int number = 1 + scene.random().nextInt(numberMax);
            var injector = SyscallInjector.attach(node.pid(), Injection.killingAt(calls, number));
            return new Harm(node.id() + ", call " + number, () -> Evidence.exit(node), () -> {
                injector.close();
                scene.restart(node);
            });
        });
    }

    /** Makes every fsync of a node fail. The node must exit by itself, and is restarted with a working disk. */
    static Fault failing(Victim victim) {
        return new Fault("disk of " + victim + " fails", scene -> {
            var node = victim.pick(scene);
            scene.excuse(node);
            var injector = SyscallInjector.attach(node.pid(), Injection.failing(Injection.SYNCS, "EIO"));
            return new Harm(node.id(), () -> Evidence.exit(node), () -> {
                scene.marks().seen(FAILING, endOf(node));
                injector.close();
                scene.restart(node);
            });
        });
    }

    /** Delays every fsync of a node. */
    static Fault slow(Victim victim, Duration delay) {
        return new Fault("disk of " + victim + " slower by " + delay.toMillis() + " ms", scene -> {
            var node = victim.pick(scene);
            var injector = SyscallInjector.attach(node.pid(), Injection.delaying(Injection.SYNCS, delay));
            return new Harm(
                    node.id(),
                    () -> {
                        long hits = injector.hits();
                        return hits > 0 ? hits + " forces held up" : null;
                    },
                    injector::close);
        });
    }

    /** Fills the disk. The node may exit, and is restarted once there is space. Needs disks. */
    static Fault full(Victim victim) {
        return new Fault("disk of " + victim + " full", scene -> {
            List<NodeProcess> nodes = victim.nodes(scene);
            nodes.forEach(scene::excuse);
            nodes.forEach(node -> diskOf(scene, node).fillUpTo(0));
            return new Harm(
                    Evidence.ids(nodes, ","),
                    () -> {
                        long left = nodes.stream()
                                .mapToLong(node ->
                                        diskOf(scene, node).directory().toFile().getUsableSpace())
                                .max()
                                .orElseThrow();
                        return left <= FULL_BYTES_MAX ? "at most " + left + " bytes are left" : null;
                    },
                    () -> {
                        nodes.forEach(node -> scene.marks().seen(FULL, endOf(node)));
                        nodes.forEach(node -> diskOf(scene, node).freeSpace());
                        scene.reviveAll(nodes);
                    });
        });
    }

    /** Waits for a node with a full disk to exit, if it does, and then lets the others run for a while. */
    static void awaitEndOfANode(Scene scene) {
        long deadline = System.nanoTime() + FULL_MAX.toNanos();
        while (System.nanoTime() < deadline && scene.cluster().nodes().stream().allMatch(NodeProcess::isAlive)) {
            scene.rest(LOOK_EVERY);
        }
        scene.rest(WITHOUT_IT);
    }

    /** Simulates power loss, which discards all data that was not fsynced. Needs disks. */
    static Fault powerCut(Victim victim) {
        return new Fault("power cut of " + victim, scene -> {
            List<NodeProcess> nodes = victim.nodes(scene);
            nodes.forEach(scene::excuse);
            nodes.forEach(node -> diskOf(scene, node).cutPower());
            nodes.forEach(scene::kill);
            return new Harm(
                    Evidence.ids(nodes, ","),
                    () -> nodes.stream().noneMatch(NodeProcess::isAlive)
                            ? "the disks take nothing and the processes are gone"
                            : null,
                    () -> {
                        nodes.forEach(node -> diskOf(scene, node).powerOn());
                        scene.reviveAll(nodes);
                    });
        });
    }

    private static LoopDisk diskOf(Scene scene, NodeProcess node) {
        return scene.site().disk(scene.numberOf(node));
    }

    /** Describes the outcome for a node whose disk has failed. */
    private static String endOf(NodeProcess node) {
        Integer status = node.exitStatus();
        if (status == null) {
            return SERVES;
        }
        if (status == KILLED) {
            return GUARDED;
        }
        return status == ExitCode.STORAGE_FAILED.number() ? STOPPED : "status " + status;
    }
}
