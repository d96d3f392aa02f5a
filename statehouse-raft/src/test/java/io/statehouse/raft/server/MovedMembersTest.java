package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.peer.AddressAnnouncement;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.statemachine.command.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directories of a cluster, started again at other addresses. */
@Tag("cluster")
class MovedMembersTest {
    /** Checked one after the other, for two seconds each, they would take longer than {@link LocalCluster#SOON}. */
    private static final int ANNOUNCEMENTS = 20;

    @TempDir
    private Path root;

    @Test
    void aClusterGoesOnWhenAllMembersHaveMoved() {
        try (LocalCluster before = LocalCluster.start(root, 3)) {
            before.commit(LogCommands.put("before", "before", "1"));
            before.awaitEqual();
            before.ids().forEach(before::kill);

            try (LocalCluster after = before.readdressed("n1", "n2", "n3")) {
                after.startAll();

                assertThat(after.commit(LogCommands.put("after", "after", "1"))).isInstanceOf(Reply.Committed.class);
                after.awaitEqual();
                after.ids().forEach(id -> awaitConfigured(after.log(id), after));
            }
        }
    }

    @Test
    void oneMemberMovesWhileTheOthersRun() {
        try (LocalCluster others = LocalCluster.start(root, 3)) {
            others.commit(LogCommands.put("before", "before", "1"));
            String follower = others.anyFollower();
            others.stop(follower);

            try (LocalCluster moved = others.readdressed(follower)) {
                moved.start(follower);
                others.commit(LogCommands.put("after", "after", "1"));

                await().atMost(LocalCluster.SOON)
                        .ignoreExceptionsMatching(LocalCluster::isTransient)
                        .until(() -> LocalCluster.read(moved.log(follower), "after"), "1"::equals);
                others.ids().forEach(id -> awaitConfigured(others.log(id), moved));
            }
        }
    }

    @Test
    void anAnnouncedAddressThatNeverAnswersDelaysNoAnswer() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(root, 3);
                var silent = new ServerSocket(0, ANNOUNCEMENTS, InetAddress.getLoopbackAddress());
                var link = linkTo(cluster)) {
            Member n1 = cluster.member("n1");
            Member n2 = cluster.member("n2");
            var wrong = new AddressAnnouncement(
                    "n1", new Member("n1", "127.0.0.1:" + silent.getLocalPort(), n1.apiAddress()));

            var answers = Stream.generate(() -> link.announce(n2, wrong))
                    .limit(ANNOUNCEMENTS)
                    .toList();

            assertThat(link.announce(n2, new AddressAnnouncement("n1", n1)).join())
                    .isTrue();
            assertThat(answers).allSatisfy(answer -> assertThat(answer.join()).isFalse());
        }
    }

    @Test
    void aMemberThatDoesNotKnowAnnouncementsConfirmsNone() throws IOException {
        var earlierRelease = MemberTls.NONE
                .server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        try (var link = new PeerLink(UUID.randomUUID(), MemberTls.NONE, LocalCluster.SOON)) {
            var member = new Member("n2", "127.0.0.1:" + earlierRelease.getPort(), "127.0.0.1:1");
            var moved = new AddressAnnouncement("n1", new Member("n1", "127.0.0.1:2", "127.0.0.1:3"));

            assertThat(link.announce(member, moved)).failsWithin(LocalCluster.SOON);
        } finally {
            earlierRelease.shutdownNow();
        }
    }

    private static PeerLink linkTo(LocalCluster cluster) {
        var clusterId = UUID.fromString(cluster.log("n1").cluster().clusterId());
        return new PeerLink(clusterId, MemberTls.NONE, LocalCluster.SOON);
    }

    /** A configuration that names the present addresses needs no announcement any more. */
    private static void awaitConfigured(RatisLog log, LocalCluster cluster) {
        List<Member> expected = List.of(cluster.member("n1"), cluster.member("n2"), cluster.member("n3"));
        await().atMost(LocalCluster.SOON).untilAsserted(() -> {
            var configuration = log.running().division().getRaftConf();
            assertThat(Members.members(configuration.getCurrentPeers())).isEqualTo(expected);
            assertThat(configuration.getPreviousPeers()).isEmpty();
            assertThat(configuration.getCurrentPeers())
                    .allSatisfy(peer -> assertThat(peer.getPriority()).isZero());
        });
    }
}
