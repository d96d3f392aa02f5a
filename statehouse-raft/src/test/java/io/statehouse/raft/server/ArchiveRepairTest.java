package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.END;
import static io.statehouse.raft.server.ArchiveRig.TIMEOUT;
import static io.statehouse.raft.server.ArchiveRig.awaitBase;
import static io.statehouse.raft.server.ArchiveRig.awaitStatus;
import static io.statehouse.raft.server.ArchiveRig.erase;
import static io.statehouse.raft.server.ArchiveRig.onLeader;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.archive.ArchiveKeys;
import io.statehouse.raft.backup.ArchiveSource;
import io.statehouse.raft.backup.Drill;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader notices lost and damaged objects, and makes the archive restorable again. */
@Tag("cluster")
class ArchiveRepairTest {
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
    void syncSucceedsOnlyAfterLostObjectsAreReplaced() throws IOException {
        // No periodic check runs, so only a sync can notice the loss.
        rig.interval = Duration.ofMinutes(10);
        try (var cluster = rig.start(1)) {
            put(cluster, "secret");
            erase(cluster, "secret");
            for (String kind : List.of("/log/", "/erasures/", "/pieces/", "/bases/")) {
                put(cluster, kind);
                sync(cluster);
                assertThat(rig.names(kind)).isNotEmpty();
                for (String name : rig.names(kind)) {
                    rig.files.delete(name);
                }

                rig.assertRestoresTheStateOf(cluster);

                assertThat(rig.names(kind)).as(kind).isNotEmpty();
                drill(rig.source());
            }
        }
    }

    @Test
    void periodicCheckReportsATruncatedPieceUntilANewBaseExists() throws IOException {
        rig.interval = Duration.ofMillis(10);
        try (var cluster = rig.start(1)) {
            CommitTs at = put(cluster, "kept");
            sync(cluster);
            rig.stall((operation, name) -> operation.equals("put") && name.contains("/pieces/"));
            for (String piece : rig.names("/pieces/")) {
                rig.files.put(piece, new byte[0]);
            }

            ArchiveStatus damaged = awaitStatus(cluster, status -> status.failure() != null);

            assertThat(damaged.failure()).contains("/pieces/", "has the wrong size");
            assertThat(awaitStatus(cluster, status -> true).windows()).isEmpty();
            await().atMost(TIMEOUT)
                    .until(() -> rig.source().list().getFirst().windows().isEmpty());

            rig.resume();

            awaitStatus(
                    cluster,
                    status -> status.failure() == null && status.archived().equals(at));
            assertThat(rig.restored(END, LocalCluster::fingerprint))
                    .isEqualTo(onLeader(cluster, LocalCluster::fingerprint));
        }
    }

    @Test
    void failedDrillIsReportedAndItsDamageIsRepaired() throws IOException {
        try (var cluster = rig.start(1)) {
            put(cluster, "secret");
            erase(cluster, "secret");
            for (String kind : List.of("/log/", "/erasures/", "/pieces/")) {
                put(cluster, kind);
                sync(cluster);
                for (String name : rig.names(kind)) {
                    alter(name);
                }
                assertThatThrownBy(() -> drill(rig.source())).hasMessageContaining("is damaged");
                assertThat(rig.source().list().getFirst().failedDrillMillis()).isPositive();

                assertThat(sync(cluster).failedDrillMillis()).as(kind).isPositive();

                drill(rig.source());
                assertThat(sync(cluster).failedDrillMillis()).isZero();
            }
            rig.assertRestoresTheStateOf(cluster);
            await().atMost(TIMEOUT).until(() -> rig.names("/notices/repair/").isEmpty());
        }
    }

    @Test
    void drillWithoutTheKeyIsReportedButCausesNoUpload() throws IOException {
        rig.keys = ArchiveRig.keys(directory, "11".repeat(32));
        try (var cluster = rig.start(1)) {
            assertThatThrownBy(() -> drill(new ArchiveSource(rig, ArchiveKeys.NONE, "")))
                    .hasMessageContaining("no key is configured");

            assertThat(sync(cluster).failedDrillMillis()).isPositive();
            assertThat(rig.names("/bases/")).hasSize(1);
        }
    }

    @Test
    void requestedBaseIsIncrementalUnlessItIsFull() throws IOException {
        try (var cluster = rig.start(1)) {
            CommitTs at = put(cluster, "one");
            cluster.log("n1").takeArchiveBase(false).join();
            assertThat(rig.archive().bases().getLast().mark().commit()).isEqualTo(at);

            cluster.log("n1").takeArchiveBase(false).join();
            var incremental = awaitBase(cluster, base -> true);
            cluster.log("n1").takeArchiveBase(true).join();
            var full = awaitBase(cluster, base -> true);

            assertThat(rig.names("/bases/")).hasSize(4);
            assertThat(incremental.sentBytes()).isLessThan(incremental.bytes());
            assertThat(full.sentBytes()).isEqualTo(full.bytes());
        }
    }

    /** Changes an object's contents but not its size, which no listing shows. */
    private void alter(String name) throws IOException {
        byte[] bytes = Files.readAllBytes(rig.directory.resolve(name));
        bytes[bytes.length - 1]++;
        rig.files.put(name, bytes);
    }

    private void drill(ArchiveSource source) {
        Drill.run(source, directory.resolve("scratch"), InstantSource.system(), rig.lines::add);
    }
}
