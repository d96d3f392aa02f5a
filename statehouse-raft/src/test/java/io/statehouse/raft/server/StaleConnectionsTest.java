package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.peer.StaleConnections;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.command.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.ConnectionCut;
import org.apache.ratis.grpc.server.ServerConnections;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaleConnectionsTest {
    private static final RaftPeerId HEARD = RaftPeerId.valueOf("n1");
    private static final RaftPeerId SILENT = RaftPeerId.valueOf("n2");
    private static final RaftPeerId GONE = RaftPeerId.valueOf("n3");

    /** Where Ratis lets tests act: a follower has appended what it received and has not answered. */
    private static final String APPENDED = "RaftServerImpl.appendEntries.logComplete";

    @TempDir
    private Path root;

    @Test
    void aMemberThatIsSilentToRatisAndAnswersElsewhereIsConnectedToAnewAfterAWhile() {
        var now = new AtomicLong();
        List<RaftPeerId> renewed = new ArrayList<>();
        var connections = new StaleConnections(HEARD::equals, peer -> !peer.equals(GONE), renewed::add, now::get);

        connections.check(List.of(HEARD, SILENT, GONE));
        now.addAndGet(StaleConnections.SILENT_MAX.toNanos());
        connections.check(List.of(HEARD, SILENT, GONE));
        assertThat(renewed).isEmpty();

        now.addAndGet(Duration.ofSeconds(1).toNanos());
        connections.check(List.of(HEARD, SILENT, GONE));
        connections.check(List.of(HEARD, SILENT, GONE));
        assertThat(renewed).containsExactly(SILENT);
    }

    @Tag("cluster")
    @Test
    void replicationGoesOnOverRenewedConnections() {
        try (LocalCluster cluster = LocalCluster.start(root, 3)) {
            cluster.commit(LogCommands.put("before", "before", "1"));
            String leader = cluster.awaitLeader();
            var rpc = cluster.log(leader).running().division().getRaftServer().getServerRpc();
            Set.of("n1", "n2", "n3").stream()
                    .filter(id -> !id.equals(leader))
                    .forEach(id -> ServerConnections.renew(rpc, RaftPeerId.valueOf(id)));

            assertThat(cluster.commit(LogCommands.put("after", "after", "1"))).isInstanceOf(Reply.Committed.class);
            cluster.awaitEqual();
        }
    }

    @Tag("cluster")
    @Test
    void aWriteWhoseAcknowledgementWasLostWithTheConnectionNeedsNoOtherWrite() {
        try (LocalCluster cluster = LocalCluster.start(root, 3, StaleConnectionsTest::oneEntryAtATime)) {
            cluster.commit(LogCommands.put("before", "before", "1"));
            cluster.awaitEqual();
            cluster.kill(cluster.anyFollower());
            var leader = cluster.log(cluster.awaitLeader()).running().division();
            var follower = cluster.log(cluster.anyFollower()).running().division();
            AtomicBoolean isCut = cutBehindTheNextEntry(leader, follower);

            assertThat(cluster.commit(LogCommands.put("after", "after", "1"))).isInstanceOf(Reply.Committed.class);
            assertThat(isCut).isTrue();
        } finally {
            CodeInjectionForTesting.remove(APPENDED);
        }
    }

    /** The follower gets one more entry, and its answer finds no connection. */
    private static AtomicBoolean cutBehindTheNextEntry(RaftServer.Division leader, RaftServer.Division follower) {
        var isCut = new AtomicBoolean();
        long next = follower.getRaftLog().getNextIndex();
        CodeInjectionForTesting.put(APPENDED, (member, sender, arguments) -> {
            if (member.equals(follower.getId())
                    && follower.getRaftLog().getNextIndex() > next
                    && isCut.compareAndSet(false, true)) {
                ConnectionCut.cut(leader.getRaftServer().getServerRpc(), follower.getId());
            }
            return true;
        });
        return isCut;
    }

    /** No entry that the leader logs by itself can follow one that is not committed. */
    private static RaftOptions oneEntryAtATime(RaftOptions options) {
        return new RaftOptions(
                options.self(),
                options.members(),
                options.dataDirectory(),
                options.firstStart(),
                options.electionTimeoutMin(),
                options.electionTimeoutMax(),
                1,
                options.batchCommandsMax(),
                options.batchBytesMax(),
                options.queueBytesMax(),
                options.flushInterval(),
                options.limits(),
                options.retention(),
                options.tls(),
                options.featureLevelMax(),
                options.desired());
    }
}
