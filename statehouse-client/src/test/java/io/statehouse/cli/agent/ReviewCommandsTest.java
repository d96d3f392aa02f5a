package io.statehouse.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.StatehouseClient;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Totals, search, scores and export on the command line, against a real node. */
class ReviewCommandsTest {
    private final SteppedClockNode node = SteppedClockNode.start();
    private final StatehouseClient db = StatehouseClient.connect(node.address());
    private final CommandShell shell = CommandShell.on(node.address());

    @BeforeEach
    void recordTwoRuns() {
        recordRun("ada", "Refund \u001b[31mme", "1234.5", 1);
        recordRun("bob", "Hello", "0.0000001", 1);
    }

    @AfterEach
    void close() {
        db.close();
        node.close();
    }

    @Test
    void totalsAreShownByDayOrByGroup() {
        assertThat(runs("totals", "--since", "2d").out())
                .startsWith("2026-11-20 to 2026-11-21")
                .containsPattern("2026-11-21 +2 +0 +2 ");
        assertThat(runs("totals", "--by", "label:user", "--limit", "1").out())
                .containsPattern("ada +1 .*\\$1,234.50\n\\(other\\) +1 .*\nTotal +2 ");
        assertThat(runs("totals", "--json").out()).contains("\"cost_usd\":1234.5000001,");
        assertThat(runs("totals", "--by", "user").err()).contains("label:user");
    }

    @Test
    void relativeDaysFollowTheClustersClock() {
        assertThat(runs("totals", "--since=2w", "--until=3 days ago").out()).startsWith("2026-11-08 to 2026-11-18");
        assertThat(runs("totals", "--since=Yesterday", "--until=today").out()).startsWith("2026-11-20 to 2026-11-21");
        assertThat(runs("totals", "--since=1h").err()).contains("'1h'", "30d");
    }

    @Test
    void findSortsFiltersAndReportsItsProgress() {
        assertThat(found()).containsExactly("bob", "ada");
        assertThat(found("--sort=cost", "--limit=1")).containsExactly("ada");
        assertThat(found("--label=user=bob")).containsExactly("bob");
        for (String filter : List.of("--status=failed", "--tool=pay", "--agent=other", "--until=yesterday")) {
            assertThat(found(filter)).as(filter).isEmpty();
        }
        CommandShell.Run search = runs("find", "--text", "REFUND");
        assertThat(search.out()).contains("Refund").doesNotContain("bob", "\u001b");
        assertThat(search.err()).isEqualTo("Searched 2 of 2 runs and found 1\n");
    }

    @Test
    void scoredRunsAreFoundByValueOrRange() {
        assertThat(runs("score", "ada", "stars", "-1", "--comment", "rude").out())
                .contains("run r of session ada");
        runs("score", "bob", "stars", "4.5", "--run", "r");

        assertThat(found("--score=stars")).containsExactly("bob", "ada");
        assertThat(found("--score=stars=-1")).containsExactly("ada");
        assertThat(found("--score=stars=..4")).containsExactly("ada");
        assertThat(found("--score=stars=4.5..")).containsExactly("bob");
        assertThat(shell.run("session", "events", "ada").out()).contains("stars", "rude");
        assertThat(runs("find", "--score", "stars<=2").err()).contains("NAME=..MAX");
        assertThat(runs("score", "ada", "stars", "good").err()).contains("'good'; use a number");
    }

    @Test
    void exportHasExactCostsAndNoTextAndContinuesFromItsCursor() {
        CommandShell.Run first = runs("export");
        assertThat(first.out())
                .hasLineCount(2)
                .contains("\"cost_usd\":\"0.0000001\"")
                .doesNotContain("Hello");
        assertThat(runs("export", "--include-text").out()).contains("Hello");
        IntStream.range(0, 11).forEach(number -> recordRun("user" + number, "Hi", "1", 100));

        String cursor = first.err().substring(first.err().lastIndexOf(' ')).strip();

        assertThat(runs("export", "--cursor", cursor).out().lines())
                .hasSize(1100)
                .doesNotHaveDuplicates();
    }

    @Test
    void directoryHoldsEachCallOnceAfterACrashBeforeTheCursorWasSaved(@TempDir Path directory) throws IOException {
        Path state = directory.resolve(".cursor");
        runs("export", "--dir=" + directory);
        String before = Files.readString(state);
        recordRun("cy", "Hi", "1", 1);
        runs("export", "--dir=" + directory);
        Files.writeString(state, before);
        recordRun("dee", "Hi", "1", 1);

        runs("export", "--dir=" + directory, "--since=2026-12-01");

        assertThat(runs("export", "--dir=" + directory).out()).contains("No new calls");
        assertThat(sessions(Files.readString(directory.resolve("calls-000001.jsonl"))))
                .containsExactly("ada", "bob");
        assertThat(sessions(Files.readString(directory.resolve("calls-000002.jsonl"))))
                .containsExactly("cy", "dee");
        assertThat(directory.resolve("calls-000003.jsonl")).doesNotExist();
    }

    @Test
    void directoryOfAnotherNamespaceOrWithoutItsCursorIsRefused(@TempDir Path directory) throws IOException {
        runs("export", "--dir=" + directory);

        assertThat(runs("export", "--dir=" + directory, "--namespace=other").err())
                .contains("holds the calls of namespace 'default'");
        Files.writeString(directory.resolve(".cursor"), "{");
        assertThat(runs("export", "--dir=" + directory).err()).contains("is damaged");
        Files.delete(directory.resolve(".cursor"));
        assertThat(runs("export", "--dir=" + directory).err()).contains("no file .cursor");
    }

    private void recordRun(String user, String text, String cost, int calls) {
        var run = new ScriptedRun(db.agentLayer(), user, "r");
        run.start(user, text);
        var events = IntStream.range(0, calls)
                .mapToObj(number -> response("llm/d/" + number + "/response", cost))
                .toList();
        db.agentLayer().execute("events.record", Map.of("session_id", user, "events", events));
        run.release("completed");
    }

    private static Map<String, ?> response(String key, String cost) {
        Map<String, ?> payload = Map.of("v", 1, "key", key, "agent", "support", "run", "r");
        Map<String, ?> metadata = Map.of("model", "m", "cost_usd", new BigDecimal(cost));
        return Map.of("key", key, "type", "llm_response", "payload", payload, "metadata", metadata);
    }

    private List<String> found(String... filters) {
        CommandShell.Run run = shell.run(Stream.concat(Stream.of("runs", "find", "--json", "-q"), Stream.of(filters))
                .toArray(String[]::new));
        assertThat(run.err()).isEmpty();
        return sessions(run.out());
    }

    private static List<String> sessions(String lines) {
        return lines.lines().map(line -> JsonText.text(line, "session_id")).toList();
    }

    private CommandShell.Run runs(String... words) {
        return shell.run(Stream.concat(Stream.of("runs"), Stream.of(words)).toArray(String[]::new));
    }
}
