package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.FreePorts;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.MembershipChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new member copies the state over a throttled link while the leader keeps committing. */
@Tag("cluster")
@SuppressWarnings("NullAway.Init") // each test starts its own cluster
class SlowCopyTest {
    private static final int MIB = 1 << 20;
    private static final int VALUES = 16;
    private static final int VALUE_BYTES = 384 << 10;

    /** The values are random bytes in Base64, which LZ4 does not compress. */
    private static final long STATE_BYTES = VALUES * (VALUE_BYTES * 4L / 3);

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private ThrottledLink link;
    private CompletableFuture<Void> join = new CompletableFuture<>();
    private String newcomer = "";
    private int commits;

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        link.close();
    }

    /** The copy lasts 1,000 commits, which is 20 purge intervals. */
    @Test
    void aCopyThatOutlastsManyPurgeIntervalsIsSentOnce() throws IOException {
        startLeaderBehindTheLink(1);
        while (!isJoined()) {
            assertThat(link.passed()).as("bytes sent").isLessThan(STATE_BYTES * 3 / 2);
            link.allow((int) (STATE_BYTES / 1_000));
            commit();
        }

        requireEqualVoters();
    }

    @Test
    void aCopyResumesAfterEachBrokenConnection() throws IOException {
        startLeaderBehindTheLink(1);
        long nextCut = 3 * MIB;
        while (!isJoined()) {
            assertThat(link.passed()).as("bytes sent").isLessThan(3 * STATE_BYTES);
            if (link.passed() > nextCut) {
                link.cut();
                nextCut += 3 * MIB;
            }
            link.allow(MIB / 8);
            commit();
        }

        requireEqualVoters();
    }

    @Test
    void aCopyResumesAfterTheNewMemberRestarts() throws IOException {
        startLeaderBehindTheLink(1);
        while (link.passed() < STATE_BYTES * 3 / 4) {
            assertThat(isJoined()).isFalse();
            link.allow(MIB / 8);
            commit();
        }
        cluster.kill("n2");
        link.allow(MIB / 8);
        cluster.startJoining("n2");

        while (!isJoined()) {
            link.allow(MIB / 8);
            commit();
        }

        assertThat(link.passed()).as("bytes sent").isLessThan(STATE_BYTES * 3 / 2);
        requireEqualVoters();
    }

    /** The files of the new leader differ, so a copy from it would start over. */
    @Test
    void aCopyResumesFromTheFormerLeader() throws IOException {
        startLeaderBehindTheLink(3);
        long start = link.passed();
        // Slowly, because the new member waits for its source only as long as the copy has taken.
        await().pollInterval(Duration.ofMillis(250)).atMost(LocalCluster.SOON).until(() -> {
            link.allow(MIB / 8);
            return isJoined() || link.passed() - start > STATE_BYTES / 2;
        });
        cluster.makeLeader("n2");
        link.cut();

        await().atMost(LocalCluster.SOON).until(() -> {
            link.allow(MIB);
            return isJoined();
        });

        assertThat(link.passed() - start).as("bytes sent by n1").isBetween(STATE_BYTES, STATE_BYTES * 3 / 2);
        requireEqualVoters();
    }

    /** Starts the voters, with n1 as the leader, and then the new member. */
    private void startLeaderBehindTheLink(int voters) throws IOException {
        int hiddenPort = FreePorts.of(1).getFirst();
        cluster = LocalCluster.startAlone(directory, voters + 1, LocalCluster::eager, hiddenPort);
        link = new ThrottledLink(
                HostPort.parse(cluster.member("n1").raftAddress()).port(), hiddenPort);
        for (int number = 2; number <= voters; number++) {
            startNewcomer("n" + number);
            await().atMost(LocalCluster.SOON).until(() -> {
                link.allow(MIB);
                return isJoined();
            });
        }
        var random = new Random(1);
        for (int i = 0; i < VALUES; i++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            cluster.commit(LogCommands.put(
                    "large" + i, "large" + i, '"' + Base64.getEncoder().encodeToString(value) + '"'));
        }
        await().atMost(LocalCluster.SOON).until(() -> {
            commit();
            return cluster.log("n1").running().division().getRaftLog().getStartIndex() > VALUES;
        });
        startNewcomer("n" + (voters + 1));
    }

    private void startNewcomer(String id) {
        link.allow(MIB);
        cluster.startJoining(id);
        newcomer = id;
        join = CompletableFuture.failedFuture(new IllegalStateException("not requested"));
    }

    /** Repeats a failed request, as statehousectl does. */
    private boolean isJoined() {
        assertThat(commits).as("commits while joining").isLessThan(20_000);
        if (join.isCompletedExceptionally()) {
            join = cluster.log(cluster.awaitLeader()).change(new MembershipChange.Add(cluster.member(newcomer)));
        }
        return join.isDone() && !join.isCompletedExceptionally();
    }

    private void commit() {
        cluster.commit(LogCommands.put("t" + commits++, "key", "1"));
    }

    private void requireEqualVoters() {
        link.allow(MIB);
        cluster.awaitEqual();
        assertThat(cluster.log("n1").cluster().voters()).hasSameSizeAs(cluster.ids());
        assertThat(cluster.halts()).isEmpty();
        assertThat(directory.resolve(newcomer + "/state").toFile().list()).hasSize(2);
    }
}
