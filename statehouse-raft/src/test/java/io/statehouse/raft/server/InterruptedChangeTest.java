package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader is elected while the last entry of its log is an uncommitted joint configuration. */
@Tag("cluster")
class InterruptedChangeTest {
    @TempDir
    Path directory;

    @Test
    void theNewTermBeginsInJointConsensus() throws Exception {
        try (var cluster = LocalCluster.start(directory, 3)) {
            long joint = interruptRemoval(cluster);

            var log = cluster.log(cluster.awaitLeader()).running().division().getRaftLog();
            long first = joint;
            while (log.get(first).getTerm() == log.get(joint).getTerm()) {
                first++;
            }

            // Otherwise the new members commit alone, while the old ones can still elect another leader.
            assertThat(log.get(first).getConfigurationEntry().getOldPeersList()).hasSize(3);
        }
    }

    @Test
    void theChangeFinishesAndTheRemovedMemberIsNotListedAsJoining() throws Exception {
        try (var cluster = LocalCluster.start(directory, 3)) {
            interruptRemoval(cluster);

            await().atMost(LocalCluster.SOON).untilAsserted(() -> {
                var leader = cluster.log(cluster.awaitLeader());
                assertThat(leader.running().division().getRaftConf().getPreviousPeers())
                        .isEmpty();
                assertThat(leader.cluster().voters()).hasSize(2);
                assertThat(leader.cluster().newcomers()).isEmpty();
            });
        }
    }

    /** Restarts the leader during a removal that could not commit, and returns the joint configuration's index. */
    private static long interruptRemoval(LocalCluster cluster) throws IOException {
        cluster.commit(LogCommands.put("before", "task", "1"));
        String leader = cluster.awaitLeader();
        var followers = cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
        String staying = followers.getFirst();
        String leaving = followers.getLast();
        var division = cluster.log(leader).running().division();

        cluster.kill(staying);
        requestRemoval(division, leaving);
        await().atMost(LocalCluster.SOON)
                .until(() -> !division.getRaftConf().getPreviousPeers().isEmpty());
        long joint = division.getRaftConf().getLogEntryIndex();
        await().atMost(LocalCluster.SOON).until(() -> division.getRaftLog().getFlushIndex() >= joint);
        cluster.kill(leaving);
        cluster.kill(leader);

        cluster.start(leader);
        cluster.start(staying);
        cluster.commit(LogCommands.put("after", "task", "2"));
        return joint;
    }

    /** Calls Ratis directly, because the leader refuses the change once it has noticed that a member is down. */
    private static void requestRemoval(RaftServer.Division division, String leaving) throws IOException {
        var remaining = division.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> !peer.getId().toString().equals(leaving))
                .toList();
        var request = new SetConfigurationRequest(
                ClientId.randomId(), division.getId(), division.getMemberId().getGroupId(), 1, remaining);
        var _ = division.getRaftServer().setConfigurationAsync(request);
    }
}
