package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes a follower need a snapshot, and kills the sender or the receiver during the transfer. */
final class InterruptedInstall {
    private static final String SIGHT = "what an interrupted snapshot left behind";
    private static final String TIDY = "nothing";

    /** The follower's disk keeps nothing of the incomplete snapshot. */
    static final Acceptance LEAVES_NOTHING = Demands.saw(SIGHT, TIDY);

    private static final Duration PURGE_MAX = Duration.ofMinutes(2);
    private static final Duration BEGIN_MAX = Duration.ofSeconds(30);
    private static final Duration TIDY_MAX = Duration.ofSeconds(10);
    /** There is little time between the first frame and the switch to the new state. */
    private static final Duration MOMENT_MAX = Duration.ofMillis(5);

    /** A kill that comes too late is retried. */
    private static final int TRIES_MAX = 6;

    private InterruptedInstall() {}

    /** Kills the receiving follower. */
    static Fault atReceiver() {
        return new Fault("kill the receiver of a snapshot", scene -> interrupt(scene, true));
    }

    /** Kills the sending leader. */
    static Fault atSender() {
        return new Fault("kill the sender of a snapshot", scene -> interrupt(scene, false));
    }

    private static Harm interrupt(Scene scene, boolean isReceiver) {
        var follower = Victim.FOLLOWER.pick(scene);
        NodeProcess victim = null;
        for (int i = 0; i < TRIES_MAX && victim == null; i++) {
            victim = interrupt(scene, follower, isReceiver);
        }
        var killed = victim;
        return new Harm(
                killed == null ? follower.id() : killed.id(),
                () -> killed == null ? null : killed.id() + " was killed before the snapshot was installed",
                () -> {
                    scene.reviveAll(scene.cluster().nodes());
                    scene.marks().seen(SIGHT, leftovers(follower));
                });
    }

    /** Returns the killed node, or null if the snapshot was already installed. */
    private static @Nullable NodeProcess interrupt(Scene scene, NodeProcess follower, boolean isReceiver) {
        scene.kill(follower);
        awaitPurge(scene);
        long installed = Evidence.installs(follower);
        var victim = isReceiver ? follower : scene.cluster().awaitLeader();
        scene.excuse(victim);
        follower.start(false);
        awaitStaging(follower);
        Await.pause(scene.between(Duration.ZERO, MOMENT_MAX));
        victim.kill();
        if (Evidence.installs(follower) == installed) {
            return victim;
        }
        if (victim != follower) {
            scene.restart(victim);
        }
        return null;
    }

    /** Polls without sleeping, because the staged copy exists for only a few milliseconds. */
    private static void awaitStaging(NodeProcess follower) {
        long end = System.nanoTime() + BEGIN_MAX.toNanos();
        while (stagings(follower) == 0) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException(follower + " did not ask for a snapshot; see " + follower.log());
            }
            Thread.onSpinWait();
        }
    }

    /** Waits until no member can catch the stopped node up from its log. */
    private static void awaitPurge(Scene scene) {
        List<Long> segments = scene.cluster().awaitLeader().segments();
        ClientFaults.writeUntil(
                scene,
                "the log is purged",
                PURGE_MAX,
                () -> scene.cluster().awaitLeader().segments().stream().noneMatch(segments::contains));
    }

    private static String leftovers(NodeProcess node) {
        try {
            Await.until("unfinished copies are removed", TIDY_MAX, () -> stagings(node) == 0);
            return TIDY;
        } catch (AssertionError e) {
            return stagings(node) + " unfinished copies";
        }
    }

    private static long stagings(NodeProcess node) {
        try (Stream<Path> files = Files.list(node.dataDirectory().resolve("state"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("staging-"))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
