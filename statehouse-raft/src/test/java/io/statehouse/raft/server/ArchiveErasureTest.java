package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.END;
import static io.statehouse.raft.server.ArchiveRig.TIMEOUT;
import static io.statehouse.raft.server.ArchiveRig.awaitBase;
import static io.statehouse.raft.server.ArchiveRig.awaitClean;
import static io.statehouse.raft.server.ArchiveRig.awaitStatus;
import static io.statehouse.raft.server.ArchiveRig.erase;
import static io.statehouse.raft.server.ArchiveRig.onLeader;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.LogName;
import io.statehouse.raft.archive.LogObject;
import io.statehouse.raft.archive.Manifest;
import io.statehouse.raft.backup.ArchiveRestore;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.cleanup.MarkerSearch;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erased data does not return from the archive, and leaves it when the status says so. */
@Tag("cluster")
class ArchiveErasureTest {
    @TempDir
    Path directory;

    private final String name = MarkerSearch.newMarker();
    private final String value = MarkerSearch.newMarker();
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
    void restoreToAnEarlierPointAppliesTheErasure() throws IOException {
        CommitTs before;
        try (var cluster = rig.start(1)) {
            put(cluster, name, value);
            before = put(cluster, "neighbor");
            sync(cluster);
            rig.restore("unerased", "n1", END);
            assertThat(search(directory.resolve("unerased"))).containsKeys(name, value);
            // By the time of the erasure, retention has removed the version that the restore point holds.
            cluster.commit(new SetRetention(new TxnId("retention"), "default", new RetentionLimits(0, 0, 1)));
            put(cluster, name, "newer");
            await().atMost(TIMEOUT)
                    .until(() -> onLeader(
                            cluster,
                            state -> !state.progress().trimming().trimmed().equals(Applied.Trimming.NOTHING.trimmed())
                                    && state.retention(TimelineId.MAIN, "default")
                                            .seen()
                                            .at()
                                            .isAfter(before)));
            erase(cluster, name);
            sync(cluster);
        }

        ArchiveRestore.Restored restored = rig.restore("new", "n1", new RestorePoint.AtCommit(before));

        assertThat(restored.erasures()).isEqualTo(1);
        assertThat(rig.restore("twin", "n2", restored.point()).holds().chainHash())
                .isEqualTo(restored.holds().chainHash());
        try (var cluster = rig.start("new", 1, UnaryOperator.identity())) {
            assertThat(LocalCluster.read(cluster.log("n1"), "neighbor")).isEqualTo("\"neighbor\"");
            awaitClean(cluster);
            assertThat(search(directory.resolve("new"))).isEmpty();
        }
    }

    @Test
    void cleanupWaitsForTheArchiveOnEveryMember() throws IOException {
        try (var cluster = rig.start(3)) {
            rig.stall((operation, object) -> operation.equals("put"));
            put(cluster, name, value);
            rig.awaitStalledCall();
            erase(cluster, name);

            await().atMost(TIMEOUT).until(() -> {
                cluster.log(cluster.awaitLeader()).requestScrub();
                return onLeader(cluster, state -> state.cleanups().latest().members()).stream()
                                .filter(member -> member.waitingFor().contains("archive"))
                                .count()
                        == 3;
            });
            rig.resume();

            awaitClean(cluster);
            rig.assertRestoresTheStateOf(cluster);
            assertThat(rig.names("/bases/")).hasSize(1);
            assertThat(search(directory.resolve("live"))).isEmpty();
        }
    }

    @Test
    void stalledArchiveDelaysTheCleanupOnlyForALimitedTimeAndReportsTheGap() throws IOException {
        rig.cleanupWait = Duration.ofMillis(500);
        rig.baseCommits = 2;
        try (var cluster = rig.start(1)) {
            CommitTs early = put(cluster, name, value);
            sync(cluster);
            rig.stall((operation, object) -> operation.equals("put") && !object.contains("/pieces/"));
            ArchiveRig.Hook stalling = rig.hook;
            rig.hook = (operation, object) -> {
                stalling.before(operation, object);
                if (operation.equals("put") && object.contains("/pieces/")) {
                    throw new IOException("timed out");
                }
            };
            put(cluster, "base");
            CommitTs finished = erase(cluster, name);

            awaitClean(cluster);

            assertThat(search(directory.resolve("live"))).isEmpty();
            ArchiveStatus stalled = awaitStatus(cluster, status -> status.gaps() == 1);
            assertThat(stalled.erasures().recordedThrough()).isLessThan(finished);
            rig.resume();
            rig.assertRestoresTheStateOf(cluster);
            ArchiveStatus recovered = awaitStatus(
                    cluster, status -> status.erasures().recordedThrough().equals(finished));
            assertThat(recovered.gaps()).isEqualTo(1);
            assertThat(recovered.erasures().expiredThrough()).isLessThan(finished);
            String restored =
                    rig.restored(new RestorePoint.AtCommit(early), state -> LocalCluster.valueOf(state, name));
            assertThat(restored).isEmpty();
        }
    }

    @Test
    void cleanupLetsASlowBaseFinishAndThenRemovesItsCheckpoint() throws IOException {
        rig.cleanupWait = Duration.ofMillis(100);
        rig.baseCommits = 5;
        try (var cluster = rig.start(1)) {
            rig.stall((operation, object) -> object.contains("/pieces/") && operation.equals("put"));
            put(cluster, name, value);
            List.of("a", "b", "c", "d").forEach(key -> put(cluster, key));
            rig.awaitStalledCall();
            CommitTs based = onLeader(cluster, state -> state.progress().commitTs());
            assertThat(search(directory.resolve("live")).get(value))
                    .anyMatch(file -> file.toString().contains("checkpoint"));
            erase(cluster, name);

            await().atMost(TIMEOUT).during(rig.cleanupWait.multipliedBy(20)).until(() -> {
                cluster.log("n1").requestScrub();
                return onLeader(cluster, state -> state.cleanups().latest().members()).stream()
                        .anyMatch(member -> member.waitingFor().contains("a backup"));
            });
            rig.resume();

            awaitBase(cluster, base -> base.at().equals(based));
            awaitClean(cluster);
            assertThat(search(directory.resolve("live"))).isEmpty();
        }
    }

    @Test
    void erasedBytesHaveLeftAnIdleClustersArchiveWhenTheStatusSaysSo() throws IOException {
        rig.baseCommits = 1;
        try (var cluster = rig.start(1)) {
            CommitTs written = put(cluster, name, value);
            awaitBase(cluster, base -> base.at().equals(written));
            // This base is taken after the erasure and before the cleanup, so it has the bytes too.
            CommitTs finished;
            try (var verification = cluster.log("n1").query(state -> state.verify(written))) {
                assertThat(verification).isNotNull();
                finished = erase(cluster, name);
                awaitBase(cluster, base -> base.at().equals(finished));
                assertThat(search(unpack("before"))).containsKeys(name, value);
                cluster.stop("n1");
            }
            rig.keep = Duration.ZERO;
            rig.baseInterval = Duration.ofSeconds(1);
            cluster.start("n1");

            awaitStatus(cluster, status -> status.erasures().expiredThrough().equals(finished));

            cluster.stop("n1");
        }
        assertThat(search(unpack("after"))).isEmpty();
        assertThat(search(rig.directory)).isEmpty();
        assertThat(rig.names("/erasures/")).hasSize(1);
    }

    /** Writes every base and the decompressed log to a directory, where they can be searched. */
    private Path unpack(String into) throws IOException {
        Path root = Files.createDirectory(directory.resolve(into));
        ClusterArchive archive = rig.archive();
        for (BaseName base : archive.bases()) {
            Path files = Files.createDirectories(root.resolve(base.toString()));
            for (Manifest.File file : archive.manifest(base).files()) {
                try (var out = Files.newOutputStream(files.resolve(file.name()))) {
                    for (Manifest.Piece piece : file.pieces()) {
                        out.write(archive.piece(piece));
                    }
                }
            }
        }
        List<LogName> log = new ArrayList<>();
        archive.listLog(-1, object -> log.add(object.name()));
        for (LogName object : log) {
            for (LogObject.Entry entry :
                    archive.decode(object, archive.download(object)).entries()) {
                byte[] batch = new byte[entry.batch().remaining()];
                entry.batch().get(batch);
                Files.write(root.resolve("entry-" + entry.position().index()), batch);
            }
        }
        return root;
    }

    private Map<String, List<Path>> search(Path root) {
        return MarkerSearch.find(root, List.of(name, value));
    }
}
