package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The gauges of stalled work. They cover all namespaces, so this test needs a node of its own. */
class RunMetricsTest extends RunFixture {
    @Test
    void gaugesSumTheNamespacesAndFallWhenARunEnds() {
        start("s", "r");
        useNewNamespace();
        start("s", "r");
        Attempt approved = pausedForApproval("t", "r");
        decide(approved.idOf("t1"), "approved");
        pass(Duration.ofMinutes(1));

        awaitGauges(2.0, 1.0, 1.0, 0.0);
        hold("agent:a");
        awaitGauges(2.0, 0.0, 1.0, 1.0);
        call("runs.cancel", approved.ref());
        awaitGauges(2.0, 0.0, 0.0, 0.0);
    }

    private void awaitGauges(Double... expected) {
        await().atMost(Duration.ofMinutes(5))
                .untilAsserted(() -> assertThat(
                                Stream.of("runs_abandoned", "runs_unserved", "approvals_unused", "runs_held")
                                        .map(name -> metric("statehouse_" + name)))
                        .containsExactly(expected));
    }
}
