package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.HostNames;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.TestNames;
import io.statehouse.raft.peer.StaleConnections;
import io.statehouse.statemachine.command.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that know each other by host names, whose addresses come late or change. */
@Tag("cluster")
class HostNamesTest {
    /** Java and gRPC each hold on to an old address for two seconds; the rest is for a busy machine. */
    private static final Duration RESOLVED_AGAIN = Duration.ofSeconds(90);

    /** Members compare their addresses with the configuration every half second. */
    private static final Duration SEVERAL_ROUNDS = Duration.ofSeconds(3);

    private static final AtomicInteger TESTS = new AtomicInteger();

    @TempDir
    private Path root;

    private List<Member> members = List.of();

    @BeforeAll
    static void resolveAgainSoon() {
        HostNames.resolveAgainSoon();
    }

    /** Each test has names of its own: what one resolved may be remembered in the next. */
    @BeforeEach
    void name() {
        int test = TESTS.incrementAndGet();
        members = LocalCluster.newMembers(3).stream()
                .map(member -> new Member(
                        member.id(),
                        TestNames.resolve(
                                        member.id() + "-" + test,
                                        "127.0.0.1" + member.id().substring(1)) + ":"
                                + HostPort.parse(member.raftAddress()).port(),
                        member.apiAddress()))
                .toList();
    }

    private void resolve(String id, String address) {
        TestNames.resolve(nameOf(id), address);
    }

    private String nameOf(String id) {
        String host = HostPort.parse(member(id).raftAddress()).host();
        return host.substring(0, host.indexOf('.'));
    }

    private Member member(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aMemberThatStartsBeforeTheOthersNamesResolveFindsThemLater() {
        try (LocalCluster cluster = LocalCluster.at(root, members)) {
            cluster.startAll();
            cluster.commit(LogCommands.put("before", "before", "1"));
            cluster.ids().forEach(cluster::kill);
            TestNames.forget(nameOf("n2"));
            TestNames.forget(nameOf("n3"));

            cluster.start("n1");
            await().atMost(RESOLVED_AGAIN)
                    .untilAsserted(
                            () -> assertThat(String.valueOf(cluster.log("n1").notReady()))
                                    .contains("n2 cannot be reached", "does not resolve", "(NO_LEADER)"));
            assertThatThrownBy(() -> cluster.log("n1")
                            .propose(LogCommands.put("early", "early", "1"))
                            .join())
                    .hasMessageContaining("does not resolve");
            resolve("n2", "127.0.0.12");
            resolve("n3", "127.0.0.13");
            cluster.startAll();

            await().atMost(RESOLVED_AGAIN)
                    .ignoreExceptionsMatching(LocalCluster::isTransient)
                    .until(() -> {
                        cluster.log(cluster.awaitLeader())
                                .transferLeadership("n1")
                                .join();
                        return cluster.log("n1")
                                        .propose(LogCommands.put("after", "after", "1"))
                                        .join()
                                instanceof Reply.Committed;
                    });
        }
    }

    @Test
    void aMemberThatComesBackUnderAnotherAddressIsFoundByTheRunningOnes() {
        try (LocalCluster cluster = LocalCluster.at(root, members)) {
            cluster.startAll();
            cluster.commit(LogCommands.put("before", "before", "1"));
            String follower = cluster.anyFollower();
            cluster.stop(follower);
            startAtAnotherAddress(cluster, follower);
            cluster.commit(LogCommands.put("after", "after", "1"));

            // By the leader's log, and as a leader itself: all connections lead to the new address.
            await().atMost(RESOLVED_AGAIN)
                    .ignoreExceptionsMatching(LocalCluster::isTransient)
                    .until(() -> {
                        cluster.log(cluster.awaitLeader())
                                .transferLeadership(follower)
                                .join();
                        return cluster.ids().stream()
                                .allMatch(id -> LocalCluster.read(cluster.log(id), "after")
                                        .equals("1"));
                    });
        }
    }

    @Test
    void successorDoesNotWaitAtTheFormerAddressOfAFollower() throws IOException {
        try (LocalCluster cluster = LocalCluster.at(root, members);
                var silent = new ServerSocket()) {
            cluster.startAll();
            // Leaves n2 with an idle connection to n3.
            cluster.makeLeader("n2");
            cluster.makeLeader("n1");
            InetSocketAddress former =
                    HostPort.parse(member("n3").raftAddress()).resolve();
            cluster.stop("n3");
            startAtAnotherAddress(cluster, "n3");
            await().atMost(RESOLVED_AGAIN).until(() -> hasLeaderOf(cluster, "n3", "n1"));
            silent.bind(former);

            cluster.makeLeader("n2");

            // After this time, the fallback for stalled connections would find it.
            await().atMost(StaleConnections.SILENT_MAX.minusSeconds(1)).until(() -> hasLeaderOf(cluster, "n3", "n2"));
        }
    }

    private static boolean hasLeaderOf(LocalCluster cluster, String id, String other) {
        RaftPeerId leader = cluster.log(id).running().division().getInfo().getLeaderId();
        return leader != null
                && leader.equals(
                        cluster.log(other).running().division().getInfo().getLeaderId());
    }

    private void startAtAnotherAddress(LocalCluster cluster, String id) {
        String moved = "127.0.0.2" + id.substring(1);
        resolve(id, moved);
        // A new process remembers no names. This one does, and the member would listen at its old address.
        HostPort own = HostPort.parse(member(id).raftAddress());
        await().atMost(RESOLVED_AGAIN).until(() -> own.resolve().getAddress().getHostAddress(), moved::equals);
        cluster.start(id);
    }

    @Test
    void aLeaderIsConfiguredWhereAMajorityFindsItNotWhereOnlyItselfResolvesItsName() {
        try (LocalCluster cluster = LocalCluster.at(root, members)) {
            cluster.startAll();
            cluster.commit(LogCommands.put("before", "before", "1"));
        }
        Member before = member("n1");
        String alias = "alias-of-" + nameOf("n1");
        String host = TestNames.resolve(alias, "127.0.0.11");
        int port = HostPort.parse(before.raftAddress()).port();
        var renamed = new Member("n1", host + ":" + port, before.apiAddress());

        try (LocalCluster cluster = LocalCluster.at(root, List.of(renamed, member("n2"), member("n3")))) {
            cluster.start("n1");
            TestNames.forget(alias);
            await().atMost(RESOLVED_AGAIN).until(() -> new InetSocketAddress(host, port).isUnresolved());
            cluster.startAll();
            await().during(SEVERAL_ROUNDS)
                    .atMost(RESOLVED_AGAIN)
                    .ignoreExceptionsMatching(LocalCluster::isTransient)
                    .until(() -> configuredByItself(cluster), before::equals);

            TestNames.resolve(alias, "127.0.0.11");
            await().atMost(RESOLVED_AGAIN)
                    .ignoreExceptionsMatching(LocalCluster::isTransient)
                    .until(() -> configuredByItself(cluster), renamed::equals);
        }
    }

    /** The addresses of n1 in the configuration, while it leads. */
    private static @Nullable Member configuredByItself(LocalCluster cluster) {
        cluster.makeLeader("n1");
        return Members.find(cluster.log("n1").running().division(), RaftPeerId.valueOf("n1"));
    }
}
