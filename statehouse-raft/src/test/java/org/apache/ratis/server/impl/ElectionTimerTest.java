package org.apache.ratis.server.impl;

import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.server.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ElectionTimerTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    /** As a leader it would take no commands before it has applied all that is committed. */
    @Test
    void aMemberWithABacklogLetsAllOthersStandFirst() {
        try (var cluster = LocalCluster.start(directory, 1)) {
            cluster.commit(LogCommands.put("t1", "k", "1"));
            var server = (RaftServerImpl) cluster.log("n1").running().division();
            var timer = new ElectionTimer(new FollowerState(server, "a test"), server, () -> true);
            TimeDuration turn = server.properties().minRpcTimeout();
            TimeDuration lastTurn = server.properties().maxRpcTimeout();
            await("all is applied").atMost(SOON).until(() -> timer.requiredSilence(turn), turn::equals);

            // From now on entries are committed and not applied.
            server.getStateMachine().pause();
            var _ = cluster.log("n1").propose(LogCommands.put("t2", "k", "2"));

            await("a longer wait")
                    .atMost(SOON)
                    .until(() -> timer.requiredSilence(turn).compareTo(lastTurn) > 0);
        }
    }
}
