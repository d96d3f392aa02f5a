package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogException;
import io.statehouse.raft.cleanup.MarkerSearch;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.MemberCleanup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A receipt closes only when no file of any member holds the erased data. */
@Tag("cluster")
class ScrubberTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String KEPT = "\"kept\"";

    @TempDir
    private Path directory;

    private String name = "";
    private String value = "";
    private CommitTs finished = CommitTs.ZERO;

    @Test
    void namesAndValuesLeaveEveryFileAndTheMemberRestarts() {
        try (var cluster = start(1)) {
            writeSecret(cluster);
            assertThat(search("n1").get(name))
                    .anyMatch(file -> file.toString().contains("MANIFEST"))
                    .anyMatch(file -> file.toString().endsWith(".sst"))
                    .anyMatch(file -> file.toString().contains("log_"));

            erase(cluster);
            // Without a request: the first cleanup is due at once.
            await().atMost(TIMEOUT).until(() -> receipt(cluster).isClosed(finished));

            assertThat(search("n1")).isEmpty();
            cluster.kill("n1");
            cluster.start("n1");
            cluster.commit(LogCommands.put("after", "other", "1"));
            assertThat(LocalCluster.read(cluster.log("n1"), "neighbor")).isEqualTo(KEPT);
            assertThat(cluster.halts()).isEmpty();
        }
    }

    @Test
    void aVerificationAndABackupKeepTheReceiptOpen() {
        try (var cluster = start(1)) {
            writeSecret(cluster);
            try (var backup = cluster.log("n1").copy()) {
                try (var verification = cluster.log("n1").query(state -> state.verify(new CommitTs(1)))) {
                    assertThat(verification).isNotNull();
                    erase(cluster);
                    awaitWaiting(cluster, "n1", "verification");
                }
                awaitWaiting(cluster, "n1", "backup");
                assertThat(backup.bytes()).isPositive();
                assertThat(search("n1").get(value))
                        .anyMatch(file -> file.toString().contains("checkpoint"));
            }
            awaitClean(cluster);
        }
    }

    @Test
    void aMemberThatIsDownKeepsTheReceiptOpenWhileTheOthersShowTheirTimes() {
        try (var cluster = start(3)) {
            writeSecret(cluster);
            String down = cluster.anyFollower();
            cluster.kill(down);
            erase(cluster);

            awaitReceipt(
                    cluster,
                    receipt -> receipt.members().stream()
                                    .filter(member -> member.covers(finished) && member.cleanMillis() > 0)
                                    .count()
                            == 2);
            await().during(Duration.ofSeconds(3))
                    .atMost(TIMEOUT)
                    .until(() -> !receipt(cluster).isClosed(finished));
            awaitWaiting(cluster, down, "response");
            assertThat(search(down)).containsKeys(name, value);

            cluster.start(down);
            awaitClean(cluster);
        }
    }

    @Test
    void aCleanMemberThatInstallsAnUncleanSnapshotCleansAgain() {
        try (var cluster = ready(LocalCluster.start(directory, 3, LocalCluster::eager))) {
            writeSecret(cluster);
            String leader = cluster.awaitLeader();
            String follower = cluster.anyFollower();
            try (var verification = cluster.log(leader).query(state -> state.verify(new CommitTs(1)))) {
                assertThat(verification).isNotNull();
                erase(cluster);
                awaitReceipt(cluster, receipt -> member(receipt, follower).covers(finished));
                long cleaned = member(receipt(cluster), follower).cleanMillis();
                long behind = raftLog(cluster, follower).getNextIndex();

                cluster.stop(follower);
                cluster.makeLeader(leader);
                for (int i = 0; raftLog(cluster, leader).getStartIndex() <= behind + 10; i++) {
                    cluster.commit(LogCommands.put("fill" + i, "fill", "\"" + "x".repeat(20_000) + "\""));
                }
                cluster.start(follower);

                awaitReceipt(cluster, receipt -> member(receipt, follower).cleanMillis() > cleaned);
                assertThat(directory.resolve(follower).resolve("state/db-1")).doesNotExist();
                assertThat(receipt(cluster).isClosed(finished)).isFalse();
            }
            awaitClean(cluster);
        }
    }

    @Test
    void eachMemberIsKilledWhileItCleans() {
        try (var cluster = start(3)) {
            for (String victim : cluster.ids()) {
                writeSecret(cluster);
                // The open copy stops the cleanup between the tables and the log.
                var unclosed = cluster.log(victim).copy();
                erase(cluster);
                awaitWaiting(cluster, victim, "backup");

                cluster.kill(victim);
                assertThat(unclosed.bytes()).isPositive();
                cluster.start(victim);

                awaitClean(cluster);
            }
        }
    }

    private LocalCluster start(int size) {
        return ready(LocalCluster.start(directory, size));
    }

    private static LocalCluster ready(LocalCluster cluster) {
        await().atMost(TIMEOUT).until(() -> onLeader(cluster, StateMachine::featureLevel) >= FeatureLevel.ERASURE);
        cluster.commit(LogCommands.put("neighbor", "neighbor", KEPT));
        return cluster;
    }

    /** Writes a secret under a secret name into the log and into flushed files of every member. */
    private void writeSecret(LocalCluster cluster) {
        name = MarkerSearch.newMarker();
        value = MarkerSearch.newMarker();
        // The prefix makes it the last key of its files, which the MANIFEST records.
        cluster.commit(LogCommands.put("write-" + finished, "~" + name, "\"" + value + "\""));
        cluster.awaitEqual();
        for (String member : cluster.ids()) {
            var _ = cluster.log(member).takeSnapshot().join();
            assertThat(search(member)).as(member).containsKeys(name, value);
        }
    }

    private void erase(LocalCluster cluster) {
        CommitTs before = finished;
        var scope = new ErasureScope("default", List.of(ErasureTarget.key("ada", "~" + name)), true);
        cluster.commit(new Erase(new TxnId("erase-" + before), scope, "test", "tester"));
        finished = await().atMost(TIMEOUT)
                .until(() -> onLeader(cluster, state -> state.erasures().lastFinished()), at -> at.isAfter(before));
    }

    private void awaitClean(LocalCluster cluster) {
        awaitReceipt(cluster, receipt -> receipt.isClosed(finished));
        for (String member : cluster.ids()) {
            assertThat(search(member)).as(member).isEmpty();
        }
        assertThat(receipt(cluster).members()).hasSameSizeAs(cluster.ids()).allMatch(member -> member.covers(finished));
        cluster.awaitEqual();
        assertThat(LocalCluster.read(cluster.log(cluster.awaitLeader()), "neighbor"))
                .isEqualTo(KEPT);
        assertThat(cluster.halts()).isEmpty();
    }

    private void awaitWaiting(LocalCluster cluster, String member, String reason) {
        awaitReceipt(cluster, receipt -> member(receipt, member).waitingFor().contains(reason));
        assertThat(receipt(cluster).isClosed(finished)).isFalse();
    }

    private void awaitReceipt(LocalCluster cluster, Predicate<CleanupProgress> condition) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(LogException.class)
                .until(
                        () -> {
                            cluster.log(cluster.awaitLeader()).requestScrub();
                            return receipt(cluster);
                        },
                        condition);
    }

    private CleanupProgress receipt(LocalCluster cluster) {
        return onLeader(cluster, state -> state.cleanups().of(finished));
    }

    private static MemberCleanup member(CleanupProgress receipt, String id) {
        return receipt.members().stream()
                .filter(member -> member.peerId().equals(id))
                .findAny()
                .orElse(new MemberCleanup(id, CommitTs.ZERO, 0, false, ""));
    }

    private static <T> T onLeader(LocalCluster cluster, Function<StateMachine, T> question) {
        return cluster.log(cluster.awaitLeader()).query(question);
    }

    private static RaftLog raftLog(LocalCluster cluster, String member) {
        return cluster.log(member).running().division().getRaftLog();
    }

    private Map<String, List<Path>> search(String member) {
        return MarkerSearch.find(directory.resolve(member), List.of(name, value));
    }
}
