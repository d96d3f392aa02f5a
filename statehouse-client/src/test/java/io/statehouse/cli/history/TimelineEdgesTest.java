package io.statehouse.cli.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.transfer.ExportLines;
import io.statehouse.client.Commit;
import io.statehouse.client.Entry;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.NewTimeline;
import io.statehouse.client.Read;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** List merges, forks from the past and expired values, through the client and the command line. */
class TimelineEdgesTest {
    private static final StateKey LOG = StateKey.of("ada", "log");
    private static final String FIRST_ITEM = "log/0000000000000000001";

    private final SteppedClockNode node = SteppedClockNode.start();
    private final StatehouseClient main = StatehouseClient.connect(node.address());
    private final CommandShell shell = CommandShell.on(node.address());

    @AfterEach
    void close() {
        main.close();
        node.close();
    }

    @Test
    void decidingADeletedListAsOursKeepsAllItems() {
        append(main, "first");
        StatehouseClient there = fork();
        append(main, "second");
        there.commit(Commit.builder().deletePrefix("ada", "log").build());

        assertThat(shell.run("timeline", "merge", "try", "--ours", "ada", "log").err())
                .isEmpty();

        assertThat(items()).containsExactly(Json.of("first"), Json.of("second"));
    }

    @Test
    void editOfAMergedItemReachesItsRenumberedCopy() {
        StatehouseClient there = fork();
        append(main, "main's");
        append(there, "draft");
        main.timelines().merge("try", MergeChoice.REFUSE);
        there.put("ada", FIRST_ITEM, Json.of("final"));

        assertThat(shell.run("timeline", "compare", "try", "--values").out()).contains("main: \"draft\"");
        main.timelines().merge("try", MergeChoice.REFUSE);

        assertThat(items()).containsExactly(Json.of("main's"), Json.of("final"));
    }

    @Test
    void appendConflictsWithAPutOnTheListsKey() {
        append(fork(), "item");
        main.put("ada", "log", Json.of("moved elsewhere"));

        assertThatThrownBy(() -> main.timelines().merge("try", MergeChoice.REFUSE))
                .hasMessageContaining("key log of ada");
    }

    @Test
    void forkAtTheParentsForkPointIsAChildOfThatParent() {
        long then = main.put("ada", "plan", Json.of("real")).commitTs();
        StatehouseClient there = fork();

        there.timelines()
                .create(NewTimeline.of("again").from(Read.linearizable().asOf(then)));
        main.onTimeline("again").put("ada", "plan", Json.of("experiment"));
        main.timelines().merge("again", MergeChoice.REFUSE);

        assertThat(main.get("ada", "plan").value()).isEqualTo(Json.of("real"));
        assertThat(there.get("ada", "plan").value()).isEqualTo(Json.of("experiment"));
    }

    @Test
    void forkBeforeTheParentsForkPointNamesTheAncestorToUse() {
        long then = main.put("ada", "plan", Json.of("old")).commitTs();
        main.put("ada", "plan", Json.of("new"));
        StatehouseClient there = fork();

        assertThatThrownBy(() -> there.timelines()
                        .create(NewTimeline.of("again").from(Read.linearizable().asOf(then))))
                .hasMessageContaining("create the new timeline from main");
    }

    @Test
    void importDeletesAnExpiredValueWhoseExportHasNoDeleteEvent() {
        main.commit(Commit.builder()
                .put(StateKey.of("ada", "code"), Json.of(123_456), Duration.ofHours(1))
                .put(StateKey.of("ada", "plan"), Json.of(1))
                .build());
        Event put;
        try (var replay = main.replay(ReplayQuery.allAgents())) {
            put = replay.next();
        }
        var lines = new ExportLines();
        String export = String.join(
                "\n",
                lines.header("c", "default", put.commitTs(), put.committedAt().plus(Duration.ofHours(2))),
                lines.commit(List.of(put)),
                lines.end());

        try (var target = SteppedClockNode.start();
                var imported = StatehouseClient.connect(target.address())) {
            var targetShell = CommandShell.on(target.address());
            assertThat(targetShell.runWith(export, "import", "-").err()).isEmpty();
            assertThat(imported.get("ada", "plan").value()).isEqualTo(Json.of(1));
            assertThat(imported.get("ada", "code").value()).isNull();

            imported.put("ada", "code", Json.of("new"));
            assertThat(targetShell.runWith(export, "import", "-").err()).isEmpty();
            assertThat(imported.get("ada", "code").value()).isEqualTo(Json.of("new"));
        }
    }

    private StatehouseClient fork() {
        main.timelines().create("try");
        return main.onTimeline("try");
    }

    private static void append(StatehouseClient client, String item) {
        client.commit(Commit.builder().append(LOG, Json.of(item)).build());
    }

    private List<Json> items() {
        return main.scan("ada", "log/").stream().map(Entry::value).toList();
    }
}
