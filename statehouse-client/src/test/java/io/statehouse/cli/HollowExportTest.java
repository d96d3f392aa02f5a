package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HollowExportTest {
    private static final Json VALUE = Json.parse("1");
    private static final StateKey LIST = new StateKey("default", "ada", "log");

    @Test
    void exportOfAHollowStoreKeepsListNumbersAndIsImportedOnce() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var from = StatehouseClient.connect(source.address());
                var to = StatehouseClient.connect(target.address())) {
            for (int item = 1; item <= 3; item++) {
                from.commit(Commit.builder().append(LIST, VALUE).build());
            }
            from.commit(Commit.builder()
                    .delete(new StateKey("default", "ada", "log/0000000000000000002"))
                    .build());
            for (int value = 1; value <= 3; value++) {
                from.put("ada", "plan", VALUE);
            }
            passHorizon(source, from);
            from.put("ada", "plan", VALUE);
            var shell = CommandShell.on(source.address());
            assertThat(shell.run("verify").out()).contains("is intact", " hollow commits");

            String export = shell.run("export", "--all").out();
            assertThat(export).doesNotContain("0000000000000000002", "\"operations\":[]");
            assertThat(CommandShell.on(target.address())
                            .runWith(export, "import", "-")
                            .err())
                    .isEmpty();
            assertThat(to.get("ada", "log").version()).isEqualTo(3);

            to.put("ada", "plan", VALUE);
            passHorizon(target, to);
            assertThat(CommandShell.on(target.address())
                            .runWith(export, "import", "-")
                            .out())
                    .contains("Imported 0 commits");
        }
    }

    private static void passHorizon(SteppedClockNode node, StatehouseClient client) {
        CommandShell.on(node.address()).run("retention", "set", "default", "--max-age", "1d");
        client.admin().setHorizon(Duration.ofDays(2));
        node.jumpTo(Instant.parse("2200-01-01T00:00:00Z"));
        await().atMost(Duration.ofMinutes(1))
                .until(client.admin()::horizon, found -> found.caughtUp() && found.hollowCommits() > 0);
    }
}
