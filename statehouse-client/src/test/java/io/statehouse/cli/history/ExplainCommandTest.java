package io.statehouse.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.client.Json;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.StatehouseClient;
import org.junit.jupiter.api.Test;

class ExplainCommandTest {
    @Test
    void aSourceThatHasChangedSinceIsTold() {
        try (var node = SteppedClockNode.start();
                var client = StatehouseClient.connect(node.address())) {
            client.put("feed", "price", Json.of(24));
            client.put("feed", "stock", Json.of(210));
            String decided = client.transact(tx -> {
                tx.get("feed", "price");
                tx.get("feed", "stock");
                return tx.put("ada", "decision", Json.of("buy")).id();
            });
            long changed = client.put("feed", "price", Json.of(27)).commitTs();
            var shell = CommandShell.on(node.address());

            assertThat(shell.run("explain", decided, "--replaced").out())
                    .containsPattern("feed price  v=1  24  txn=\\S+  replaced at " + changed + "  ")
                    .containsPattern("feed stock  v=1  210  txn=\\S+\n");
            assertThat(shell.run("explain", decided, "--replaced", "--json").out())
                    .containsOnlyOnce("\"replaced_ts\":" + changed + ",");
            assertThat(shell.run("explain", decided).out()).doesNotContain("replaced");
        }
    }

    @Test
    void whatReplacedASourceIsLookedForOnItsOwnTimeline() {
        try (var node = SteppedClockNode.start();
                var client = StatehouseClient.connect(node.address())) {
            client.put("ada", "goal", Json.of("ship"));
            client.timelines().create("try");
            StatehouseClient there = client.onTimeline("try");
            there.put("ada", "goal", Json.of("rest"));
            client.timelines().merge("try", MergeChoice.REFUSE);
            client.put("ada", "goal", Json.of("sail"));
            var shell = CommandShell.on(node.address());

            assertThat(shell.run("explain", "ada", "goal", "--version", "2", "--replaced")
                            .out())
                    .contains("ada goal  v=2  \"rest\"")
                    .doesNotContain("replaced");

            long later = there.put("ada", "goal", Json.of("walk")).commitTs();
            assertThat(shell.run("explain", "ada", "goal", "--version", "2", "--replaced")
                            .out())
                    .contains("  replaced at " + later + "  ");
        }
    }
}
