package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogRetention;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class SnapshotInstallTest {
    /** Twice as many as bring on a purge. */
    private static final int PUT_COUNT = 100;

    private static final long CALLS_MAX = 100;

    @TempDir
    Path directory;

    @Test
    void aFollowerAwayForLongerThanTheLogReachesIsRebuiltUnderLoad() throws Exception {
        try (var cluster = LocalCluster.start(directory, 3, LocalCluster::eager)) {
            String leader = cluster.awaitLeader();
            String away = cluster.anyFollower();
            cluster.commit(LogCommands.put("first", "first", "1"));
            awaitValue(cluster, away, "first");
            assertThat(callsWhileKilling(cluster, leader, away)).isLessThan(CALLS_MAX);
            putUntilPurged(cluster, leader);

            var isDone = new AtomicBoolean();
            var writer = CompletableFuture.runAsync(() -> putWhile(cluster, isDone));
            cluster.start(away);
            await().atMost(LocalCluster.SOON).until(() -> hasSwitched(away));
            awaitValue(cluster, away, "key" + (PUT_COUNT - 1));
            isDone.set(true);
            writer.join();

            cluster.awaitEqual();
            assertThat(cluster.halts()).isEmpty();
            assertThat(names(away)).hasSize(2).contains("CURRENT").noneMatch(name -> name.startsWith("staging"));
            assertThat(names(leader)).noneMatch(name -> name.startsWith("checkpoint"));
            restartAndCompare(cluster, away);
        }
    }

    @Test
    void nothingIsPurgedWhileASnapshotWaitsToBeOpened() throws Exception {
        try (var cluster = LocalCluster.start(directory, 3, LocalCluster::eager)) {
            String leader = cluster.awaitLeader();
            String waiting = cluster.anyFollower();
            cluster.commit(LogCommands.put("first", "first", "1"));
            awaitValue(cluster, waiting, "first");
            var follower = cluster.log(waiting).running();
            follower.replica().expectReload();
            long start = follower.division().getRaftLog().getStartIndex();
            var followers = cluster.log(leader).running().registry();
            await().atMost(LocalCluster.SOON).until(() -> followers.slowestIndex() >= start);
            assertThat(followers.slowestIndex()).isLessThan(Long.MAX_VALUE);
            putUntilPurged(cluster, leader);

            assertThat(follower.division().getRaftLog().getStartIndex()).isEqualTo(start);

            follower.replica().expectNoReload();
            await().atMost(LocalCluster.SOON).until(() -> {
                cluster.commit(LogCommands.put("wake", "wake", "2"));
                return follower.division().getRaftLog().getStartIndex() > start;
            });
        }
    }

    @Test
    void aRequestedSnapshotPurgesLargeEntriesOnAnIdleMember() {
        var retention = new LogRetention(1 << 16, 1 << 20, 100_000, 1_000);
        try (var cluster = LocalCluster.start(directory, 1, options -> options.with(retention))) {
            for (int i = 0; i < 12; i++) {
                cluster.commit(LogCommands.put("t" + i, "key", '"' + "x".repeat(50_000) + '"'));
            }
            var replica = cluster.log("n1").running().replica();
            replica.makeDurable();
            replica.publish();

            var taken = cluster.log("n1").takeSnapshot().join();

            assertThat(taken.entriesPurged()).isGreaterThanOrEqualTo(9);
            restartAndCompare(cluster, "n1");
        }
    }

    /** The leader has the entry that the follower needs next, but not the term of the one before it. */
    @Test
    void aFollowerWhoseLogEndsExactlyWhereTheLeadersBeginsCatchesUp() {
        try (var cluster = LocalCluster.start(directory, 3, LocalCluster::eager)) {
            String leader = cluster.awaitLeader();
            String away = cluster.anyFollower();
            var log = cluster.log(leader).running().division().getRaftLog();
            // Two of these do not fit into one segment, so each starts a new one.
            String large = '"' + "x".repeat(3_000) + '"';
            cluster.commit(LogCommands.put("a", "key", large));
            cluster.awaitEqual();
            long last = log.getNextIndex() - 1;
            cluster.stop(away);
            for (String id : List.of("b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l")) {
                cluster.commit(LogCommands.put(id, "key", large));
            }
            cluster.log(leader).running().replica().makeDurable();
            cluster.log(leader).running().replica().publish();
            log.purge(last).join();
            assertThat(log.getStartIndex()).isEqualTo(last + 1);

            cluster.start(away);

            cluster.awaitEqual();
            assertThat(cluster.halts()).isEmpty();
        }
    }

    /** A read waits for two election timeouts at most, and on a busy machine a follower may need longer to apply what it lacks. */
    private static void awaitValue(LocalCluster cluster, String id, String key) {
        await().atMost(LocalCluster.SOON)
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> "1".equals(LocalCluster.read(cluster.log(id), key)));
    }

    /** How often the leader tries a member that goes down. */
    private static long callsWhileKilling(LocalCluster cluster, String leader, String follower) {
        var appender = Objects.requireNonNull(
                cluster.log(leader).running().registry().appenders().get(RaftPeerId.valueOf(follower)));
        long before = appender.getCallId();
        cluster.kill(follower);
        await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
        return appender.getCallId() - before;
    }

    /** The installed state survives a kill right after it. */
    private static void restartAndCompare(LocalCluster cluster, String id) {
        cluster.kill(id);
        cluster.start(id);
        cluster.commit(LogCommands.put("last", "last", "1"));
        cluster.awaitEqual();
        assertThat(cluster.halts()).isEmpty();
    }

    private static void putUntilPurged(LocalCluster cluster, String leader) {
        long reached = cluster.log(leader).running().replica().entries().reached();
        for (int i = 0; i < PUT_COUNT; i++) {
            cluster.commit(LogCommands.put("t" + i, "key" + i, "1"));
        }
        await().atMost(LocalCluster.SOON).until(() -> {
            cluster.commit(LogCommands.put("wake", "wake", "1"));
            return cluster.log(leader).running().division().getRaftLog().getStartIndex() > reached + 1;
        });
    }

    private static void putWhile(LocalCluster cluster, AtomicBoolean isDone) {
        for (int i = 0; !isDone.get(); i++) {
            cluster.commit(LogCommands.put("load" + i, "load" + i % 10, "" + i));
        }
    }

    private boolean hasSwitched(String id) throws Exception {
        return !Files.readString(directory.resolve(id).resolve("state").resolve("CURRENT"))
                .strip()
                .equals("db-1");
    }

    private List<String> names(String id) throws Exception {
        try (var files = Files.list(directory.resolve(id).resolve("state"))) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }
}
