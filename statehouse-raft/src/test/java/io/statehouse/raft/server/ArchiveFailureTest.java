package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.END;
import static io.statehouse.raft.server.ArchiveRig.TIMEOUT;
import static io.statehouse.raft.server.ArchiveRig.awaitBase;
import static io.statehouse.raft.server.ArchiveRig.awaitStatus;
import static io.statehouse.raft.server.ArchiveRig.onLeader;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogException;
import io.statehouse.raft.LogRetention;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive stays correct while the store or the cluster fails, and the cluster does not depend on the store. */
@Tag("cluster")
class ArchiveFailureTest {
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
    void uncommittedEntryIsNotUploaded() throws IOException {
        try (var cluster = rig.start(3)) {
            put(cluster, "committed");
            String leader = cluster.awaitLeader();
            List<String> followers =
                    cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
            // The entry is proposed first: stopping the followers can take so long that the leader steps down.
            var isolation = Isolation.of(leader);
            try {
                long lost = raftLog(cluster, leader).getNextIndex();
                var _ = cluster.log(leader).propose(LogCommands.put("lost", "lost", "1"));
                followers.parallelStream().forEach(cluster::kill);
                await().atMost(TIMEOUT).until(() -> raftLog(cluster, leader).getFlushIndex() >= lost);
            } finally {
                isolation.heal();
            }
            await().atMost(TIMEOUT).until(() -> !cluster.log(leader).cluster().isReady());
            cluster.kill(leader);

            assertThat(rig.restored(END, (StateMachine state) -> LocalCluster.valueOf(state, "lost")))
                    .isEmpty();
            followers.forEach(cluster::start);
            put(cluster, "replacement");
            rig.assertRestoresTheStateOf(cluster);
        }
    }

    @Test
    void stalledStoreStopsNeitherCommitsNorPurgingNorShutdown() throws IOException {
        try (var cluster = rig.start("live", 1, ArchiveFailureTest::withSmallLog)) {
            CommitTs archived = put(cluster, "archived");
            sync(cluster);
            rig.stall((operation, name) -> true);
            put(cluster, "stalled");
            rig.awaitStalledCall();
            CommitTs inGap = put(cluster, "gap");
            long unarchived = raftLog(cluster, "n1").getNextIndex();
            var pendingSync = cluster.log("n1").syncArchive();
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        put(cluster, "fill", "x".repeat(20_000));
                        return raftLog(cluster, "n1").getStartIndex() > unarchived;
                    });

            ArchiveStatus stalled = awaitStatus(cluster, status -> status.gaps() == 1);
            assertThat(stalled.lag()).isPositive();
            assertThat(stalled.archived()).isEqualTo(archived);
            assertThat(cluster.log("n1").notReady()).isNull();
            assertThat(pendingSync).isNotDone();

            rig.resume();
            pendingSync.join();
            ArchiveStatus recovered = awaitStatus(
                    cluster,
                    status -> status.windows().size() == 2 && status.lag().isZero());
            assertThat(recovered.gaps()).isEqualTo(1);
            rig.assertRestoresTheStateOf(cluster);
            assertThat(rig.refusal(new RestorePoint.AtCommit(inGap), ExitCode.BACKUP_REFUSED))
                    .contains("is missing log entries");

            rig.stall((operation, name) -> true);
            put(cluster, "last");
            rig.awaitStalledCall();
            cluster.stop("n1");
            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .doesNotContain("n1-archive-log", "n1-archive-base");
            cluster.start("n1");
            put(cluster, "restarted");
            assertThat(cluster.halts()).isEmpty();
        }
    }

    @Test
    void followersKeepUnarchivedEntriesSoAnOutageAndAFailoverLeaveNoGap() throws IOException {
        try (var cluster = rig.start("live", 3, LocalCluster::eager)) {
            rig.hook = (operation, name) -> {
                if (operation.equals("put")) {
                    throw new IOException("the bucket is full");
                }
            };
            for (int i = 0; i < 80; i++) {
                put(cluster, "key" + i, "x".repeat(500));
            }
            ArchiveStatus failing = awaitStatus(cluster, status -> status.failures() > 0);
            assertThat(failing.failure()).contains("uploading", "the bucket is full");
            cluster.awaitEqual();
            cluster.ids().forEach(id -> cluster.log(id).takeSnapshot().join());
            assertThatThrownBy(() ->
                            cluster.log(cluster.anyFollower()).syncArchive().join())
                    .hasCauseInstanceOf(LogException.NotLeader.class);
            cluster.kill(cluster.awaitLeader());

            rig.resume();

            rig.assertRestoresTheStateOf(cluster);
            assertThat(rig.names("/bases/")).hasSize(1);
            awaitStatus(cluster, status -> status.failure() == null && status.gaps() == 0);
            for (String id : cluster.ids()) {
                await().atMost(TIMEOUT).until(() -> raftLog(cluster, id).getStartIndex() > 20);
            }
        }
    }

    @Test
    void baseIsWithdrawnIfAnotherLeaderExpiresOneOfItsPieces() throws IOException {
        rig.baseCommits = 2;
        try (var cluster = rig.start(1)) {
            var withdrawn = new AtomicReference<>("");
            rig.hook = (operation, name) -> {
                if (operation.equals("put") && name.contains("/bases/") && withdrawn.compareAndSet("", name)) {
                    for (String piece : rig.names("/pieces/")) {
                        rig.files.delete(piece);
                    }
                }
            };
            put(cluster, "one");
            CommitTs at = put(cluster, "two");

            awaitBase(cluster, base -> base.at().equals(at));

            assertThat(rig.names("/bases/")).hasSize(2).doesNotContain(withdrawn.get());
            awaitStatus(cluster, status -> status.failures() == 1);
            rig.assertRestoresTheStateOf(cluster);
            assertThat(rig.lines).noneMatch(line -> line.startsWith("Skipping"));
        }
    }

    @Test
    void nextBaseReplacesADamagedPiece() throws IOException {
        rig.baseCommits = 1;
        try (var cluster = rig.start(1)) {
            for (String piece : rig.names("/pieces/")) {
                byte[] bytes = Files.readAllBytes(rig.directory.resolve(piece));
                bytes[bytes.length - 1] ^= 1;
                rig.files.put(piece, bytes);
            }
            CommitTs at = put(cluster, "one");
            awaitBase(cluster, base -> base.at().equals(at));

            rig.assertRestoresTheStateOf(cluster);
        }
    }

    @Test
    void fullStoreExpiresAfterTheRetentionIsLowered() throws IOException {
        rig.baseCommits = 1;
        try (var cluster = rig.start(1)) {
            for (int i = 0; i < 2; i++) {
                CommitTs at = put(cluster, "key" + i);
                awaitBase(cluster, base -> base.at().equals(at));
            }
            rig.hook = (operation, name) -> {
                if (operation.equals("put") && rig.archive().bases().size() > 2) {
                    throw new IOException("no space left on device");
                }
            };
            CommitTs last = put(cluster, "last");
            cluster.stop("n1");
            rig.keep = Duration.ZERO;
            cluster.start("n1");

            awaitBase(cluster, base -> base.at().equals(last));
        }
    }

    @Test
    void followerThatSeesNoProgressReportsItAndKeepsTheLagAsTheLeader() {
        rig.interval = Duration.ofMillis(20);
        try (var cluster = rig.start(2)) {
            rig.stall((operation, name) -> operation.equals("put"));
            put(cluster, "unarchived");
            String follower = cluster.anyFollower();

            await().atMost(TIMEOUT)
                    .until(() -> String.valueOf(cluster.log(follower).archiveStatus())
                            .contains("share archive.url"));
            cluster.makeLeader(follower);

            assertThat(awaitStatus(cluster, ArchiveStatus::isLeader).lag()).isGreaterThan(Duration.ofSeconds(3));
        }
    }

    @Test
    void emptiedStoreGetsANewBase() throws IOException {
        try (var cluster = rig.start(1)) {
            put(cluster, "before");
            sync(cluster);
            Files.move(rig.directory, directory.resolve("elsewhere"));

            awaitBase(cluster, base -> base.at().value() == 1);

            awaitStatus(cluster, status -> status.failures() > 0);

            rig.assertRestoresTheStateOf(cluster);
        }
    }

    @Test
    void rolledBackDataDirectoryDoesNotWriteIntoTheArchive() throws IOException {
        try (var cluster = rig.start(1)) {
            cluster.stop("n1");
            ReleasedArchive.copy(directory.resolve("live/n1"), directory.resolve("image"));
            cluster.start("n1");
            for (int i = 0; i < 10; i++) {
                put(cluster, "original" + i);
            }
            sync(cluster);
            String original = onLeader(cluster, LocalCluster::fingerprint);
            cluster.stop("n1");
            cluster.wipe("n1");
            Files.move(directory.resolve("image"), directory.resolve("live/n1"));

            cluster.start("n1");

            awaitStatus(cluster, status -> String.valueOf(status.failure()).contains("rolled back"));
            for (int i = 0; i < 20; i++) {
                put(cluster, "other" + i);
                assertThat(cluster.log("n1").syncArchive().orTimeout(20, TimeUnit.MILLISECONDS))
                        .failsWithin(TIMEOUT);
            }
            assertThat(awaitStatus(cluster, status -> true).windows()).isEmpty();

            // The log is now longer than the archive.
            cluster.stop("n1");
            cluster.start("n1");
            awaitStatus(cluster, status -> String.valueOf(status.failure()).contains("rolled back"));
            assertThat(rig.restored(END, LocalCluster::fingerprint)).isEqualTo(original);
        }
    }

    /** The log is held for at most 512 KiB. */
    static RaftOptions withSmallLog(RaftOptions options) {
        return LocalCluster.eager(options).with(new LogRetention(1 << 12, 1 << 16, 50, 10));
    }

    private static RaftLog raftLog(LocalCluster cluster, String member) {
        return cluster.log(member).running().division().getRaftLog();
    }
}
