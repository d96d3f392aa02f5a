package io.statehouse.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Durations, times and amounts, from the command line to the node. */
class TypedAmountsTest {
    private static SteppedClockNode node;
    private static CommandShell shell;

    @BeforeAll
    static void start() {
        node = SteppedClockNode.start();
        shell = CommandShell.on(node.address());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String succeeds(String... args) {
        CommandShell.Run run = shell.run(args);
        assertThat(run.code()).as(run.screen()).isEqualTo(CommandExit.OK);
        return run.out();
    }

    private static String fails(String... args) {
        CommandShell.Run run = shell.run(args);
        assertThat(run.code()).as(run.screen()).isEqualTo(CommandExit.ERROR);
        return run.err();
    }

    @Test
    void monthsAreNeverReadAsMinutes() {
        assertThat(fails("retention", "set", "kept", "--max-age", "6M"))
                .contains("--max-age", "6mo for months or 6m for minutes");
        assertThat(fails("put", "ada", "k", "1", "--ttl", "3M")).contains("--ttl", "3mo for months");
        assertThat(succeeds("retention", "set", "kept", "--max-age", "6mo", "--max-commits", "100k", "--json"))
                .contains("15552000000", "100000");
    }

    @Test
    void typedTimesSelectAPointInHistory() {
        succeeds("put", "bob", "k", "\"fresh\"");

        assertThat(succeeds("get", "bob", "k", "--at", "2026-11-22 7:38")).contains("fresh");
        assertThat(shell.run("get", "bob", "k", "--at", "2026-11-21 7:38 UTC").screen())
                .contains("not found");
        assertThat(((Moment.Time) Moment.parse("1h ago")).time())
                .isCloseTo(Instant.now().minusSeconds(3_600), within(1, ChronoUnit.MINUTES));
    }

    @Test
    void budgetsTakeDollarsAndSuffixes() {
        assertThat(succeeds("budget", "set", "agent:a", "--money", "$25", "--tokens", "100k"))
                .contains("100000 tokens, $25.00");
        assertThat(fails("budget", "set", "agent:a", "--money", "25,00")).contains("ambiguous: write 25.00 or 2500");
    }

    @Test
    void deepJsonIsRejectedForItsDepth() {
        assertThat(fails("put", "ada", "k", "[".repeat(300) + "]".repeat(300)))
                .contains("nested deeper than 255 levels");
    }
}
