package io.statehouse.cluster.chaos.cases;

import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.fault.DiskDamage;
import io.statehouse.cluster.fault.DiskDamage.Kind;
import io.statehouse.raft.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Faults that kill a follower, damage its files and restart it. It must refuse data that it cannot trust, and is then
 * repaired.
 */
final class DamageFaults {
    private static final String FILE = "a start on a damaged file";
    private static final String STORE = "a node with a damaged database";
    private static final String LOG = "a start on a torn log";
    private static final String DISK = "a start on an empty disk";
    private static final String FILLED = "how a lost disk was filled";

    /** The node exited with a dedicated code, at startup or when it reached the damage. */
    private static final String REFUSED = "refused";

    /** The node truncated the torn tail and is serving. */
    private static final String REPAIRED = "repaired";

    /** The node served, and verification reported the damage. */
    private static final String FOUND = "found by its proof";

    /** The node served, and verification passed: the damaged data was not needed or was rewritten. */
    private static final String WHOLE = "whole";

    /** The node exited because it could not distinguish a lost disk from one that is not mounted yet. */
    private static final String REFUSED_IDENTITY = "refused with " + ExitCode.IDENTITY_REFUSED;

    /** The node was restored from another member's snapshot. */
    private static final String SNAPSHOT = "by a snapshot";

    /** No node started on a file with a flipped bit. */
    static final Acceptance FLIPPED_BIT_IS_REFUSED = Demands.saw(FILE, REFUSED);

    /** No damage to a database went undetected. */
    static final Acceptance DAMAGED_STORE_IS_FOUND = Demands.saw(STORE, REFUSED, FOUND, WHOLE);

    /** Unacknowledged entries may be truncated. */
    static final Acceptance TORN_LOG_IS_REPAIRED_OR_REFUSED = Demands.saw(LOG, REPAIRED, REFUSED);

    /** No node mistook an empty disk for a first start. */
    static final Acceptance LOST_DISK_IS_REFUSED = Demands.saw(DISK, REFUSED_IDENTITY);

    /** The log was purged beforehand, so the node cannot have caught up from it. */
    static final Acceptance LOST_DISK_IS_FILLED_BY_A_SNAPSHOT = Demands.saw(FILLED, SNAPSHOT);

    private static final int TORN_BYTES_MAX = 400;
    private static final int CUT_BYTES = 100;
    private static final Duration REFUSAL_MAX = Duration.ofSeconds(60);
    private static final Duration HALT_MAX = Duration.ofSeconds(10);
    private static final Duration FLUSH_MAX = Duration.ofSeconds(30);
    private static final Duration PURGE_MAX = Duration.ofMinutes(2);

    /** The kinds of damage to a database file. */
    enum Damage {
        FLIPPED("flipped bit in"),
        CUT("end cut off"),
        GONE("no");

        private final String words;

        Damage(String words) {
            this.words = words;
        }

        void to(Path file, RandomGenerator random) {
            switch (this) {
                case FLIPPED -> DiskDamage.flipAny(file, random);
                case CUT -> DiskDamage.truncate(file, CUT_BYTES);
                case GONE -> DiskDamage.remove(file);
            }
        }
    }

    private DamageFaults() {}

    /** Flips one bit in a file, and restores it before the next start. */
    static Fault flippedBit(Kind kind) {
        return new Fault("flipped bit in " + kind + " of follower", scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            scene.kill(node);
            var file = DiskDamage.of(node.dataDirectory()).file(kind);
            long offset = scene.random().nextLong(DiskDamage.usedBytes(file));
            int bit = scene.random().nextInt(Byte.SIZE);
            DiskDamage.flip(file, offset, bit);
            node.start(false);
            return new Harm(node.id(), () -> "bit " + bit + " of byte " + offset + " of " + file.getFileName(), () -> {
                var end = StartOutcome.ofEnding(node, REFUSAL_MAX);
                scene.marks().seen(FILE, end.isRefusal() ? REFUSED : end.isReady() ? "runs on" : end.text());
                scene.kill(node);
                DiskDamage.flip(file, offset, bit);
                scene.restart(node);
            });
        });
    }

    /**
     * Damages a database file. The node must refuse to run, fail verification, or still be intact. A damaged node is
     * then rebuilt from the others.
     */
    static Fault damagedStore(Kind kind, Damage damage) {
        return new Fault(damage.words + " " + kind + " of follower", scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            var disk = DiskDamage.of(node.dataDirectory());
            // A node that has just caught up from the log has no table file yet.
            Await.until("there is a " + kind, FLUSH_MAX, () -> !disk.files(kind).isEmpty());
            scene.kill(node);
            var files = disk.files(kind);
            Path file = files.get(scene.random().nextInt(files.size()));
            damage.to(file, scene.random());
            node.start(false);
            return new Harm(node.id(), () -> damage.words + " " + file.getFileName(), () -> {
                String outcome = outcome(scene, node);
                scene.marks().seen(STORE, outcome);
                if (outcome.equals(WHOLE)) {
                    scene.forgive(node);
                } else {
                    scene.rebuild(node);
                }
            });
        });
    }

    private static String outcome(Scene scene, NodeProcess node) {
        var start = StartOutcome.of(scene, node);
        if (!start.isReady()) {
            return start.isRefusal() ? REFUSED : start.text();
        }
        try (var client = scene.cluster().client()) {
            var proof = client.admin().verify(node.directApi(), 0, (verified, target) -> {});
            return proof.intact() ? WHOLE : FOUND;
        } catch (StatehouseException e) {
            // Either verification hit the damage and the node is stopping, or the call failed. Its exit status shows
            // which.
            return StartOutcome.ofEnding(node, HALT_MAX).isRefusal() ? REFUSED : String.valueOf(e.getMessage());
        }
    }

    /**
     * Zeroes the tail of the Raft log, as a torn write would. The node may truncate unacknowledged entries, and must
     * otherwise refuse to start.
     */
    static Fault tornLog() {
        return new Fault("torn log of follower", scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            scene.kill(node);
            Path file = DiskDamage.of(node.dataDirectory()).file(Kind.RAFT_LOG);
            byte[] before = Io.read(() -> Files.readAllBytes(file));
            int torn = 1 + scene.random().nextInt(TORN_BYTES_MAX);
            DiskDamage.tear(file, torn);
            node.start(false);
            return new Harm(
                    node.id(), () -> "the last " + torn + " bytes of " + file.getFileName() + " are zeros", () -> {
                        var end = StartOutcome.of(scene, node);
                        scene.marks().seen(LOG, end.isReady() ? REPAIRED : end.isRefusal() ? REFUSED : end.text());
                        if (end.isReady()) {
                            scene.forgive(node);
                        } else {
                            Io.write(() -> Files.write(file, before));
                            scene.restart(node);
                        }
                    });
        });
    }

    /** Wipes the disk. The node must refuse to start normally, and then rejoins as a new peer. */
    static Fault lostDisk() {
        return new Fault("lost disk of follower", scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            scene.kill(node);
            // Purge the others' logs, so that the node needs a snapshot.
            ClientFaults.writeUntil(
                    scene,
                    "the log is purged",
                    PURGE_MAX,
                    () -> scene.cluster().nodes().stream()
                            .filter(NodeProcess::isAlive)
                            .noneMatch(other -> other.segments().contains(0L)));
            node.wipe();
            node.start(false);
            return new Harm(node.id(), () -> Evidence.exit(node), () -> {
                var end = StartOutcome.of(scene, node);
                boolean isRight = end.status() == ExitCode.IDENTITY_REFUSED.number();
                scene.marks().seen(DISK, isRight ? REFUSED_IDENTITY : end.text());
                long before = Evidence.installs(node);
                scene.rebuild(node);
                scene.marks().seen(FILLED, Evidence.installs(node) > before ? SNAPSHOT : "by the log");
            });
        });
    }
}
