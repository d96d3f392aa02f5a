package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.server.LocalCluster;
import io.statehouse.statemachine.command.Reply;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stalls an election's thread by holding the server's lock, and changes the role and the term meanwhile. */
@Tag("cluster")
class LeaderElectionTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    /** By the term in a vote request: the voter handles the request once the future is complete. */
    private final Map<Long, CompletableFuture<Void>> deliveries = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> allDelivered = new CompletableFuture<>();

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void start() {
        cluster = LocalCluster.start(directory, 2, options -> options, LeaderElectionTest::disableTimeouts);
        elect(server("n1"));
        cluster.commit(LogCommands.put("t1", "k", "1"));
        CodeInjectionForTesting.put(RaftServerImpl.REQUEST_VOTE, (receiver, sender, arguments) -> {
            CompletableFuture.anyOf(delivery((Long) arguments[0]), allDelivered).join();
            return true;
        });
    }

    /** Only the test starts and ends elections. */
    private static void disableTimeouts(RaftProperties properties) {
        var min = TimeDuration.valueOf(5, TimeUnit.MINUTES);
        var max = min.multiply(2);
        Rpc.setTimeoutMin(properties, min);
        Rpc.setTimeoutMax(properties, max);
        Rpc.setFirstElectionTimeoutMin(properties, min);
        Rpc.setFirstElectionTimeoutMax(properties, max);
        Rpc.setRequestTimeout(properties, max);
    }

    private static void elect(RaftServerImpl server) {
        await("a leader").atMost(SOON).until(() -> {
            synchronized (server) {
                if (server.getInfo().isFollower()) {
                    server.changeToCandidate(true);
                }
                return server.getInfo().isLeader();
            }
        });
    }

    @AfterEach
    void stop() {
        allDelivered.complete(null);
        CodeInjectionForTesting.remove(RaftServerImpl.REQUEST_VOTE);
        cluster.close();
    }

    @Test
    void stalledWinnerDoesNotLeadALaterTerm() throws Exception {
        // The former leader is sure to get the vote, because its log is at least as long.
        RaftServerImpl candidate = server("n1");
        RaftServerImpl voter = server("n2");
        long won = candidate.getState().getCurrentTerm() + 1;
        candidate
                .changeToFollowerAndPersistMetadata(won - 1, false, "a step-down")
                .join();
        candidate.changeToCandidate(true);
        await("the vote request").atMost(SOON).until(() -> deliveries.containsKey(won));

        Thread winner;
        synchronized (candidate) {
            delivery(won).complete(null);
            winner = awaitStalledElection(candidate);
            assertThat(voter.getState().getVotedFor()).isEqualTo(candidate.getId());
            assertThat(voter.getState().getCurrentTerm()).isEqualTo(won);

            // The member learns of the next term, and starts an election for the one after it.
            var _ = candidate.changeToFollowerAndPersistMetadata(won + 1, false, "a later term");
            candidate.changeToCandidate(true);
        }
        assertThat(winner.join(SOON)).isTrue();

        assertThat(candidate.getState().getCurrentTerm()).isEqualTo(won + 2);
        assertThat(voter.getState().getCurrentTerm()).isEqualTo(won);
        assertThat(candidate.getInfo().isLeader())
                .as("leads a term in which nobody voted for it")
                .isFalse();

        allDelivered.complete(null);
        assertThat(cluster.commit(LogCommands.put("t2", "k", "2"))).isInstanceOf(Reply.Committed.class);
    }

    /** Otherwise a stalled election could raise the term of a member that has meanwhile become the leader. */
    @Test
    void electionDoesNotStartWhileAnotherThreadChangesTheRole() throws Exception {
        RaftServerImpl candidate = server("n2");
        long term = candidate.getState().getCurrentTerm();
        delivery(term).complete(null);

        Thread election;
        synchronized (candidate) {
            candidate.changeToCandidate(false);
            election = awaitStalledElection(candidate);
            assertThat(candidate.getState().getLeaderId())
                    .as("the leader, which a starting election forgets")
                    .isEqualTo(server("n1").getId());
            var _ = candidate.changeToFollowerAndPersistMetadata(term, false, "a heartbeat");
        }
        assertThat(election.join(SOON)).isTrue();

        assertThat(candidate.getState().getCurrentTerm()).isEqualTo(term);
        assertThat(candidate.getInfo().isFollower()).isTrue();
    }

    private RaftServerImpl server(String id) {
        return (RaftServerImpl) cluster.log(id).running().division();
    }

    private CompletableFuture<Void> delivery(long term) {
        return deliveries.computeIfAbsent(term, _ -> new CompletableFuture<>());
    }

    private static Thread awaitStalledElection(RaftServerImpl candidate) {
        return Objects.requireNonNull(await("an election that waits for the server's lock")
                .atMost(SOON)
                .until(() -> stalledElection(candidate), Objects::nonNull));
    }

    private static @Nullable Thread stalledElection(RaftServerImpl candidate) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(candidate.getMemberId() + "-LeaderElection"))
                .filter(thread -> waitsFor(thread, candidate))
                .findAny()
                .orElse(null);
    }

    private static boolean waitsFor(Thread thread, Object monitor) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
        return info != null
                && info.getThreadState() == Thread.State.BLOCKED
                && info.getLockInfo().getIdentityHashCode() == System.identityHashCode(monitor);
    }
}
