package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** {@code retention set --idle} says what it would delete before it does. */
class IdleConfirmationTest {
    @Test
    void newOrShorterIdleTimeIsPreviewedAndConfirmed() {
        try (var node = SteppedClockNode.start();
                var client = StatehouseClient.connect(node.address())) {
            CommandShell shell = CommandShell.on(node.address());
            for (String id : List.of("a", "b")) {
                Json _ = client.agentLayer().execute("events.create_session", Map.of("id", id));
            }
            node.jumpTo(Instant.parse("2026-11-22T10:15:00Z"));
            client.put("ada", "clock", Json.of(1));
            Supplier<Duration> idle =
                    () -> client.history().retention("default").policy().idle();

            assertThat(shell.run("retention", "set", "default", "--idle", "6m", "--dry-run")
                            .out())
                    .contains("deletes 2 conversations now");
            CommandShell.Run declined = shell.runAnswering("", "retention", "set", "default", "--idle", "6m");
            assertThat(declined.err())
                    .containsSubsequence("deletes 2 conversations now", "[y/N]", "Nothing was changed");
            assertThat(declined.code()).isEqualTo(CommandExit.ERROR);
            assertThat(idle.get()).isZero();

            assertThat(shell.runAnswering("y", "retention", "set", "default", "--idle", "30d")
                            .err())
                    .contains("deletes 0 conversations now", "[y/N]");
            assertThat(shell.runAnswering("", "retention", "set", "default", "--idle", "60d")
                            .err())
                    .isEmpty();
            assertThat(shell.runAnswering("n", "retention", "set", "default", "--idle", "20d")
                            .err())
                    .contains("[y/N]");
            assertThat(idle.get()).isEqualTo(Duration.ofDays(60));

            assertThat(shell.runAnswering("", "retention", "set", "default", "--idle", "20d", "--yes")
                            .err())
                    .doesNotContain("[y/N]");
            assertThat(idle.get()).isEqualTo(Duration.ofDays(20));
            assertThat(shell.run("retention", "set", "default", "--idle", "10d").err())
                    .contains("deletes 0 conversations now")
                    .doesNotContain("[y/N]");
            assertThat(idle.get()).isEqualTo(Duration.ofDays(10));
        }
    }
}
