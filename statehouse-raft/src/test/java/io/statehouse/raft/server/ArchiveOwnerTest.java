package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.TIMEOUT;
import static io.statehouse.raft.server.ArchiveRig.awaitStatus;
import static io.statehouse.raft.server.ArchiveRig.erase;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a data directory that runs with the original's archive never mixes its history into it. */
@Tag("cluster")
class ArchiveOwnerTest {
    /** Longer than any test, so a takeover that waits makes the test fail. */
    private static final Duration FOREVER = Duration.ofHours(1);

    @TempDir
    Path directory;

    private ArchiveRig rig;

    @BeforeEach
    void createRig() {
        rig = new ArchiveRig(directory);
    }

    @AfterEach
    void releaseStalledCalls() {
        rig.resume();
    }

    @Test
    void copyOfAnIdleNodeIsRefusedAlsoOnceTheOriginalIsDown() throws IOException {
        try (var original = rig.start(1);
                var copy = rig.cluster("copy", 1, UnaryOperator.identity())) {
            put(original, "order", "real");
            sync(original);
            original.log("n1").takeSnapshot().join();
            copyLiveDirectory();
            rig.takeoverWait = FOREVER;

            copy.startAll();
            put(copy, "order", "test");
            erase(copy, "order");

            ArchiveStatus refused = awaitRefusal(copy);
            assertThat(refused.windows()).isEmpty();
            assertThat(refused.erasures().recordedThrough()).isEqualTo(CommitTs.ZERO);
            assertThat(rig.names("/erasures/")).isEmpty();
            rig.assertRestoresTheStateOf(original);

            original.stop("n1");
            List<String> objects = rig.names("");
            copy.stop("n1");
            copy.start("n1");
            awaitRefusal(copy);
            assertThat(rig.names("")).isEqualTo(objects);

            original.start("n1");
            put(original, "later");
            rig.assertRestoresTheStateOf(original);
            awaitStatus(original, status -> status.failure() == null && status.gaps() == 0);
        }
    }

    /** Both have the same term and the same log, so only the claim distinguishes them. */
    @Test
    void copyOfAStoppedNodeIsRefusedAfterTheOriginalHasRestarted() throws IOException {
        try (var original = rig.start(1);
                var copy = rig.cluster("copy", 1, UnaryOperator.identity())) {
            original.stop("n1");
            copyLiveDirectory();
            original.start("n1");
            sync(original);
            rig.takeoverWait = FOREVER;

            copy.startAll();

            awaitRefusal(copy);
            put(copy, "test");
            put(original, "real");
            rig.assertRestoresTheStateOf(original);
        }
    }

    @Test
    void ownerThatWasCutOffDuringATakeoverStopsAndItsRestorePointsRemain() throws IOException {
        var copyRig = new ArchiveRig(directory);
        try (var original = rig.start(1);
                var copy = copyRig.cluster("copy", 1, UnaryOperator.identity())) {
            CommitTs shared = put(original, "order", "real");
            sync(original);
            original.log("n1").takeSnapshot().join();
            rig.hook = (operation, name) -> {
                throw new IOException("unreachable");
            };
            awaitStatus(original, status -> status.failure() != null);
            copyLiveDirectory();
            copy.startAll();
            put(copy, "order", "test");
            sync(copy);
            put(original, "unarchived");

            rig.resume();

            awaitRefusal(original);
            copyRig.assertRestoresTheStateOf(copy);
            String value =
                    rig.restored(new RestorePoint.AtCommit(shared), state -> LocalCluster.valueOf(state, "order"));
            assertThat(value).isEqualTo("\"real\"");
        }
    }

    @Test
    void objectsOfAWriterThatIgnoresTheOwnerAreReported() throws IOException {
        var elsewhere = new ArchiveRig(directory.resolve("elsewhere"));
        try (var original = rig.start(1)) {
            original.stop("n1");
            ReleasedArchive.copy(
                    directory.resolve("live"),
                    Files.createDirectories(directory.resolve("elsewhere")).resolve("copy"));
            original.start("n1");
            sync(original);
            try (var copy = elsewhere.start("copy", 1, UnaryOperator.identity())) {
                put(copy, "test");
                sync(copy);
            }
            for (String name : elsewhere.names("/log/")) {
                rig.files.put(name, Files.readAllBytes(elsewhere.directory.resolve(name)));
            }

            var pending = original.log("n1").syncArchive();

            awaitRefusal(original);
            assertThat(pending).isNotDone();
        }
    }

    @Test
    void successorsDoNotWaitForALeaderThatStepsDownOrStops() throws IOException {
        try (var cluster = rig.start(2)) {
            String first = cluster.awaitLeader();
            String second = cluster.anyFollower();
            cluster.stop(second);
            rig.takeoverWait = FOREVER;
            cluster.start(second);
            cluster.makeLeader(first);
            sync(cluster);

            cluster.makeLeader(second);
            put(cluster, "transferred");
            sync(cluster);
            cluster.stop(second);
            cluster.stop(first);
            Files.move(directory.resolve("live"), directory.resolve("moved"));
        }
        try (var moved = rig.start("moved", 2, UnaryOperator.identity())) {
            rig.assertRestoresTheStateOf(moved);
        }
    }

    @EnabledOnOs(OS.LINUX)
    @Test
    void killedNodeDoesNotWaitForItsOwnClaim() throws IOException {
        rig.takeoverWait = FOREVER;
        try (var cluster = rig.start(1)) {
            cluster.kill("n1");
            cluster.start("n1");
            put(cluster, "restarted");

            rig.assertRestoresTheStateOf(cluster);
        }
    }

    /** Repeats the copy if the node deletes a file meanwhile. */
    private void copyLiveDirectory() {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            SnapshotDirectory.remove(directory.resolve("copy"));
            ReleasedArchive.copy(directory.resolve("live"), directory.resolve("copy"));
        });
    }

    private static ArchiveStatus awaitRefusal(LocalCluster cluster) {
        return awaitStatus(
                cluster, status -> String.valueOf(status.failure()).matches(".*did not write.*copied.*archive.url.*"));
    }
}
