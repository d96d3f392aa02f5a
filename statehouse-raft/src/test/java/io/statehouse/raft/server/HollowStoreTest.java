package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.MembershipChange;
import io.statehouse.raft.backup.Restore;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.SetHorizon;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.proof.Verification;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class HollowStoreTest {
    @TempDir
    Path directory;

    @Test
    void hollowStoreSurvivesMemberReplacementBackupAndTheArchive() throws Exception {
        Path old = backupOfOldHistory();
        List.of("n1", "n2", "n3").forEach(id -> Restore.run(old, directory.resolve("live/" + id), id));
        var rig = new ArchiveRig(directory);
        try (var cluster = rig.start("live", 3, UnaryOperator.identity())) {
            // The commit of the archive's first base becomes hollow too, and the next leader compares its hash.
            ArchiveRig.put(cluster, "kept");
            cluster.commit(new SetRetention(new TxnId("policy"), "default", new RetentionLimits(1, 0, 0)));
            cluster.commit(
                    new SetHorizon(new TxnId("horizon"), Duration.ofDays(2).toMillis()));
            await().atMost(ArchiveRig.TIMEOUT)
                    .until(() ->
                            ArchiveRig.onLeader(cluster, StateMachine::horizon).hollowCommits() == 3);
            String expected = ArchiveRig.onLeader(cluster, HollowStoreTest::verified);

            String lost = cluster.anyFollower();
            cluster.kill(lost);
            cluster.wipe(lost);
            cluster.startJoining(lost);
            await().atMost(ArchiveRig.TIMEOUT)
                    .ignoreExceptionsMatching(LocalCluster::isTransient)
                    .untilAsserted(() -> cluster.log(cluster.awaitLeader())
                            .change(new MembershipChange.Replace(lost, cluster.member(lost)))
                            .join());
            cluster.makeLeader(lost);
            assertThat(cluster.log(lost).<String>query(HollowStoreTest::verified))
                    .isEqualTo(expected);

            Path restored = directory.resolve("from-backup");
            Restore.run(WrittenBackup.of(cluster.log(lost), directory.resolve("backup")), restored, "n1");
            assertThat(ArchiveRig.<String>query(restored, HollowStoreTest::verified))
                    .isEqualTo(expected);

            ArchiveRig.put(cluster, "later");
            ArchiveRig.sync(cluster);
            assertThat(rig.<String>restored(ArchiveRig.END, HollowStoreTest::verified))
                    .isEqualTo(ArchiveRig.<String>onLeader(cluster, HollowStoreTest::verified));
            assertThat(cluster.halts()).isEmpty();
        }
    }

    private Path backupOfOldHistory() throws Exception {
        Clock past = Clock.offset(Clock.systemUTC(), Duration.ofDays(-10));
        try (var cluster = LocalCluster.startWithClocks(directory.resolve("old"), 1, id -> past)) {
            await().atMost(ArchiveRig.TIMEOUT)
                    .until(() -> ArchiveRig.onLeader(cluster, StateMachine::featureLevel) >= FeatureLevel.HORIZON);
            ArchiveRig.put(cluster, "kept");
            ArchiveRig.put(cluster, "gone");
            cluster.commit(new CommitTransaction(
                    new TxnId("delete"),
                    List.of(new KeyOperation.Delete(LogCommands.key("gone"))),
                    List.of(),
                    List.of(),
                    CommitOrigin.NONE));
            ArchiveRig.put(cluster, "kept");
            return WrittenBackup.of(cluster.log("n1"), directory.resolve("old-backup"));
        }
    }

    private static String verified(StateMachine state) {
        try (Verification verification = state.verify(CommitTs.ZERO)) {
            Verification.Verdict verdict = null;
            while (verdict == null) {
                verdict = verification.next(100).verdict();
            }
            assertThat(verdict.reason()).isEmpty();
            assertThat(verdict.hollow()).isEqualTo(3);
        }
        assertThat(Objects.requireNonNull(state.view().find(LogCommands.key("gone")))
                        .version())
                .isEqualTo(2);
        return LocalCluster.fingerprint(state) + state.horizon();
    }
}
