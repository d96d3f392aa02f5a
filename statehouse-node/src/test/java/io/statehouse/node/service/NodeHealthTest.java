package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.raft.Member;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NodeHealthTest {
    @Test
    void aNodeWithAsManyCallsAsItMayHaveIsNotReady() {
        var calls = new FairShareLimiter("callsMax", 1);
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        try (var log =
                SoloLog.open(new Member("n1", "127.0.0.1:1", "127.0.0.1:2"), state, Clock.systemUTC(), new Random(1))) {
            log.start();
            var health = new NodeHealth(log, DiskGauge.of(null, 0), calls);
            health.started();
            assertThat(health.notReady()).isNull();

            calls.take("ada", 1);

            assertThat(health.notReady()).extracting(NotReady::reason).isEqualTo(NotReady.Reason.CALLS_FULL);
        }
    }
}
