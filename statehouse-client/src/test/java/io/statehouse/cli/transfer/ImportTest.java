package io.statehouse.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.Commit;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Operation;
import io.statehouse.client.Origin;
import io.statehouse.client.ReadRecord;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.GetCallerResponse;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an import makes of commits that cannot be committed again as they are. */
@Timeout(60)
class ImportTest {
    private static final int KEYS = 2_500;
    private static final int PAGES = 20;

    /** The transactions that a scripted server has taken, and how many operations each had. */
    private final Map<String, Integer> taken = Collections.synchronizedMap(new LinkedHashMap<>());

    private volatile boolean hasRoomForMore;

    @Test
    void ontoATimelineComesNothingThatAllTimelinesShare() {
        try (var node = SteppedClockNode.start();
                var main = StatehouseClient.connect(node.address())) {
            var shell = CommandShell.on(node.address());
            hold(main, "one");
            main.put("ada", "plan", Json.of("old"));
            String export = shell.run("export").out();
            hold(main, "two");
            main.put("ada", "plan", Json.of("new"));
            main.timelines().create("try");

            var run = shell.runWith(export, "import", "-", "--timeline", "try");

            assertThat(run.out()).as(run.err()).contains("Imported 1 commit,");
            assertThat(run.err()).contains("Skipped 2 changes: leases");
            assertThat(main.onTimeline("try").get("ada", "plan").value()).isEqualTo(Json.of("old"));
            assertThat(main.agentLayer()
                            .query("lease.get", Map.of("resource", "printer"))
                            .text())
                    .contains("\"holder\":\"two\"");
            assertThat(shell.runWith("{}", "import", "@leases", "-", "--timeline", "try")
                            .err())
                    .contains("import it without --timeline");
        }
    }

    @Test
    void theExportOfATimelineHasWhatItInheritedAndWhatWasWrittenThere() {
        try (var node = SteppedClockNode.start();
                var client = StatehouseClient.connect(node.address())) {
            var shop = client.inNamespace("shop");
            shop.put("ada", "plan", Json.of("inherited"));
            shop.timelines().create("try");
            shop.put("ada", "plan", Json.of("later on main"));
            shop.onTimeline("try").put("ada", "plan", Json.of("on the timeline"));

            var run = CommandShell.on(node.address()).run("export", "shop", "--timeline", "try");

            assertThat(run.out())
                    .as(run.err())
                    .contains("inherited", "on the timeline")
                    .doesNotContain("later on main");
        }
    }

    @Test
    void aCheckpointOfAGuildIsNotImportedBecauseItNamesACommit() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address())) {
            var unusedUpdate = client.agentLayer()
                    .execute("state.update", Map.of("guild_id", "g", "state_update", Map.of("step", 1)));
            var unusedCheckpoint =
                    client.agentLayer().execute("guild.checkpoint", Map.of("guild_id", "g", "name", "early"));
            String export = CommandShell.on(source.address()).run("export").out();

            assertThat(CommandShell.on(target.address())
                            .runWith(export, "import", "-", "--json")
                            .out())
                    .contains("\"commits\":1,", "\"left_out\":1,");
        }
    }

    private static void hold(StatehouseClient main, String holder) {
        var _ = main.agentLayer()
                .execute(
                        "lease.acquire",
                        Map.of(
                                "resources",
                                List.of("printer"),
                                "holder",
                                holder,
                                "ttl_ms",
                                600_000,
                                "take_over",
                                true));
    }

    @Tag("cluster")
    @Test
    void aDeleteOfManyKeysIsImportedInSeveralTransactions() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address())) {
            for (int from = 0; from < KEYS; from += 500) {
                Commit.Builder puts = Commit.builder();
                IntStream.range(from, from + 500).forEach(key -> puts.put("ada", "k" + key, Json.of(key)));
                client.commit(puts.build());
            }
            client.commit(Commit.builder().deletePrefix("ada", "k").build());
            client.put("ada", "last", Json.of(1));
            String export = CommandShell.on(source.address()).run("export").out();
            var shell = CommandShell.on(target.address());

            assertThat(shell.runWith(export, "import", "-", "--json").out())
                    .contains("\"commits\":7,\"already_there\":0,\"split\":1,\"left_out\":0");
            assertThat(shell.runWith(export, "import", "-", "--json").out())
                    .contains("\"commits\":0,\"already_there\":7,");

            assertThat(shell.run("keys", "ada").out()).contains("last").doesNotContain("k1");
        }
    }

    @Test
    void anExportSaysThatItLacksWhatWasWrittenBeforeRetentionBegins() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address());
                var imported = StatehouseClient.connect(target.address())) {
            var shell = CommandShell.on(source.address());
            client.put("ada", "old", Json.of(1));
            assertThat(shell.run("export").err()).isEmpty();
            client.history().setRetention("default", RetentionPolicy.NONE.keepVersions(1));
            for (int version = 1; version <= PAGES; version++) {
                client.put("ada", "plan", Json.of(version));
            }

            var part = shell.run("export");
            var whole = shell.run("export", "--all");

            assertThat(part.out()).doesNotContain("\"old\"");
            assertThat(part.err()).contains("not in this export", "export --all to include them");
            assertThat(whole.err()).isEmpty();
            assertThat(CommandShell.on(target.address())
                            .runWith(whole.out(), "import", "-")
                            .code())
                    .isEqualTo(CommandExit.OK);
            assertThat(imported.get("ada", "old").value()).isEqualTo(Json.of(1));
            assertThat(imported.get("ada", "plan").value()).isEqualTo(Json.of(PAGES));
        }
    }

    @Test
    void appendsContinueAfterTheItemsOfAnExportUnderRetentionOrADump() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address());
                var imported = StatehouseClient.connect(target.address())) {
            Commit.Builder early = Commit.builder();
            IntStream.rangeClosed(1, 1_200).forEach(number -> early.append(StateKey.of("ada", "log"), Json.of(number)));
            client.commit(early.build());
            client.history().setRetention("default", RetentionPolicy.NONE.keepVersions(1));
            for (int number = 1_201; number <= 1_200 + 5 * PAGES; number++) {
                append(client, "ada");
            }
            String export = CommandShell.on(source.address()).run("export").out();
            String dump = CommandShell.on(source.address()).run("dump", "ada").out();
            assertThat(export).doesNotContain("log/0000000000000000001");
            var shell = CommandShell.on(target.address());

            assertThat(shell.runWith(export, "import", "-").code()).isEqualTo(CommandExit.OK);
            assertThat(shell.runWith(export, "import", "-").code()).isEqualTo(CommandExit.OK);
            assertThat(shell.runWith(dump, "import", "copy", "-").code()).isEqualTo(CommandExit.OK);

            assertThat(List.of(append(imported, "ada"), append(imported, "copy")))
                    .containsOnly(append(client, "ada"));
        }
    }

    private static long append(StatehouseClient client, String agent) {
        client.commit(
                Commit.builder().append(StateKey.of(agent, "log"), Json.NULL).build());
        return client.get(agent, "log").require().longValue();
    }

    @Test
    void splitCommitKeepsAllReads() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address())) {
            Commit.Builder commit = Commit.builder();
            IntStream.range(0, 1_001).forEach(key -> commit.put("ada", "k" + key, Json.of(key)));
            IntStream.range(0, KEYS).forEach(key -> commit.read(StateKey.of("bob", "r" + key), 0));
            client.commit(commit.build());
            String export = CommandShell.on(source.address()).run("export").out();
            var shell = CommandShell.on(target.address());

            assertThat(shell.runWith(export, "import", "-", "--json").out()).contains("\"split\":1,");

            assertThat(Pattern.compile("\"r[0-9]+\"")
                            .matcher(shell.run("export").out())
                            .results())
                    .hasSize(KEYS);
        }
    }

    /** No value is so large that it travels in parts, and together they are more than a server takes at once. */
    @Test
    @Tag("cluster")
    void editsThatMadeMoreThanATransactionTakesAreImportedInSeveral() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address());
                var imported = StatehouseClient.connect(target.address())) {
            Commit.Builder edits = Commit.builder();
            for (int page = 1; page <= PAGES; page++) {
                client.put("ada", "page" + page, Json.parse("{\"text\":\"" + "x".repeat(250_000) + "\"}"));
                edits.mergePatch(StateKey.of("ada", "page" + page), Json.parse("{\"read\":true}"));
            }
            client.commit(edits.build());
            String export = CommandShell.on(source.address()).run("export").out();
            var shell = CommandShell.on(target.address());

            var run = shell.runWith(export, "import", "-", "--json");

            assertThat(run.out()).as(run.err()).contains("\"commits\":21,\"already_there\":0,\"split\":1,");
            for (int page = 1; page <= PAGES; page++) {
                assertThat(imported.get("ada", "page" + page).require())
                        .isEqualTo(client.get("ada", "page" + page).require());
            }
        }
    }

    @Test
    @Tag("cluster")
    void anImportIsRepeatedWhereADecisionHadReadMoreThanAnAnswerHolds() {
        try (var source = SteppedClockNode.start();
                var target = SteppedClockNode.start();
                var client = StatehouseClient.connect(source.address())) {
            Commit.Builder decision = Commit.builder().put("ada", "plan", Json.of("go"));
            for (int page = 1; page <= 5; page++) {
                client.put("ada", "page" + page, Json.of("x".repeat(900_000)));
                decision.read(StateKey.of("ada", "page" + page), 1);
            }
            client.commit(decision.build());
            String export = CommandShell.on(source.address()).run("export").out();
            var shell = CommandShell.on(target.address());

            assertThat(shell.runWith(export, "import", "-").out()).contains("Imported 6 commits,");
            var again = shell.runWith(export, "import", "-");

            assertThat(again.out()).as(again.err()).contains("Imported 0 commits (already present: 6)");
        }
    }

    @Test
    void anImportThatWasCutOffBetweenTwoPartsOfACommitGoesOnThere() {
        try (var server = new ScriptedServer()
                .answer(CallerServiceGrpc.getGetCallerMethod(), request -> caller())
                .answer(HistoryServiceGrpc.getExplainMethod(), this::explain)
                .answer(StatehouseServiceGrpc.getCommitMethod(), this::commit)
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.runWith(exported(), "import", "-").err())
                    .contains("no room", "0 commits were imported; run the same command again to resume");
            assertThat(taken.values()).containsExactly(1_000);
            hasRoomForMore = true;
            var run = shell.runWith(exported(), "import", "-");

            assertThat(run.out()).as(run.err()).contains("Imported 1 commit,");
            assertThat(taken.values()).containsExactly(1_000, 1_000, 500);
        }
    }

    /** Resolving would abort the id under which the repeated import commits. */
    @Test
    void anImportWhoseCommitIsInDoubtIsRepeatedAndNotResolved() {
        try (var server = new ScriptedServer()
                .answer(CallerServiceGrpc.getGetCallerMethod(), request -> caller())
                .answer(HistoryServiceGrpc.getExplainMethod(), this::explain)
                .ignore(StatehouseServiceGrpc.getCommitMethod())
                .start()) {
            var run = CommandShell.on(server.address()).runWith(exported(), "import", "-", "--timeout", "2");

            assertThat(run.err())
                    .contains("OUTCOME_UNKNOWN", "run the same command again to resume")
                    .doesNotContain("txn resolve");
        }
    }

    private static GetCallerResponse caller() {
        return GetCallerResponse.newBuilder().setLogTimeMs(1_000).build();
    }

    private ExplainResponse explain(ExplainRequest request) {
        if (!taken.containsKey(request.getTxnId())) {
            throw ScriptedServer.error(Status.Code.NOT_FOUND, ErrorCode.TXN_NOT_FOUND, "not known", Map.of());
        }
        return ExplainResponse.getDefaultInstance();
    }

    private CommitResponse commit(CommitRequest request) {
        if (taken.size() == 1 && !hasRoomForMore) {
            throw ScriptedServer.error(Status.Code.INVALID_ARGUMENT, ErrorCode.LIMIT_EXCEEDED, "no room", Map.of());
        }
        assertThat(request.getTransaction().getReadSetCount()).isLessThanOrEqualTo(1_000);
        taken.put(request.getTxnId(), request.getTransaction().getOperationsCount());
        return CommitResponse.newBuilder().setCommitTs(taken.size()).build();
    }

    /** One commit that has read all keys and deletes them, as a merge does. */
    private static String exported() {
        var lines = new ExportLines();
        List<Operation> deletes = IntStream.range(0, KEYS)
                .mapToObj(key -> new Operation(new StateKey("default", "ada", "k" + key), null, 2))
                .toList();
        List<ReadRecord> reads =
                deletes.stream().map(delete -> new ReadRecord(delete.key(), 1)).toList();
        var event = new Event("t", 1, Instant.EPOCH, "default", "", deletes, new Origin("", "", Map.of()), reads);
        return String.join(
                "\n", lines.header("c", "default", 1, Instant.EPOCH), lines.commit(List.of(event)), lines.end());
    }
}
