package io.statehouse.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.AgentClient;
import io.statehouse.client.Commit;
import io.statehouse.client.Entry;
import io.statehouse.client.Json;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index, purges and prunes of event sessions, against a real node. */
class SessionLifecycleTest {
    private static final String CATALOGUE = "@event-sessions";
    private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");

    private final SteppedClockNode node = SteppedClockNode.start();
    private final StatehouseClient db = StatehouseClient.connect(node.address());
    private final AgentClient agents = db.agentLayer();

    @AfterEach
    void close() {
        db.close();
        node.close();
    }

    /** Writes sessions s0, s1, ... with the keys that a release without the index writes, created a second apart. */
    private void storeUnindexed(int count) {
        Commit.Builder commit = Commit.builder();
        for (int number = 0; number < count; number++) {
            String id = "s" + number;
            Map<String, ?> session = Map.of(
                    "id",
                    id,
                    "name",
                    "",
                    "created_at",
                    LONG_AGO.plusSeconds(number).toString(),
                    "writers",
                    "append",
                    "labels",
                    Map.of("env", "prod", "user", "u" + number % 50, "n", id));
            commit.put(StateKey.of("@events:" + id, "session"), Json.of(session))
                    .append(StateKey.of(CATALOGUE, "all"), Json.of(id));
        }
        db.commit(commit.build());
    }

    private void create(String id, Map<String, String> labels) {
        agents.execute("events.create_session", Map.of("id", id, "labels", labels));
    }

    private void append(String id) {
        agents.execute("events.append", Map.of("session_id", id, "type", "note", "payload", 1));
    }

    private List<String> list(Map<String, ?> params) {
        return JsonText.elements(agents.query("events.list_sessions", params).text()).stream()
                .map(session -> JsonText.text(session, "id"))
                .toList();
    }

    private List<String> prune(Duration age, boolean isDryRun) {
        List<String> ids = new ArrayList<>();
        agents.pruneSessions(age, isDryRun, ids::add);
        return ids;
    }

    @Tag("cluster")
    @Test
    void findsUnindexedSessionsBeyondTheNewestTenThousand() {
        storeUnindexed(10_010);

        assertThat(list(Map.of("labels", Map.of("n", "s0")))).containsExactly("s0");
        assertThat(list(Map.of("offset", 10_008))).containsExactly("s1", "s0");
    }

    @Test
    void findsTheSameBeforeWhileAndAfterTheIndexCatchesUp() {
        storeUnindexed(300);
        Map<String, ?> span = Map.of(
                "from_time", LONG_AGO.plusSeconds(178).toString(),
                "to_time", LONG_AGO.plusSeconds(181).toString());
        for (int round = 0; round < 3; round++) {
            assertThat(list(Map.of("labels", Map.of("env", "prod", "user", "u7"), "offset", 1)))
                    .containsExactly("s207", "s157", "s107", "s57", "s7");
            assertThat(list(span)).containsExactly("s181", "s180", "s179", "s178");
            create("new" + round, Map.of());
        }
        assertThat(db.get(CATALOGUE, "indexed").value()).isEqualTo(Json.of(302));

        // Without its index entry a session is not found, so lookups do not scan what is indexed.
        db.commit(
                Commit.builder().deletePrefix(StateKey.of(CATALOGUE, "label/")).build());
        assertThat(list(Map.of("labels", Map.of("user", "u7")))).isEmpty();
    }

    @Test
    void indexesASessionWithVeryManyLabels() {
        storeUnindexed(70);
        Map<String, String> labels = new HashMap<>(Map.of("user", "u7"));
        IntStream.range(0, 1_200).forEach(number -> labels.put("l" + number, "x"));

        create("wide", labels);

        assertThat(db.get(CATALOGUE, "indexed").value()).isEqualTo(Json.of(71));
        assertThat(list(Map.of("labels", Map.of("user", "u7")))).containsExactly("wide", "s57", "s7");
    }

    @Test
    void aPurgeDeletesEveryKeyOfADeletedSessionInSeveralPages() {
        create("long", Map.of());
        Commit.Builder events = Commit.builder();
        IntStream.range(0, 2_000)
                .forEach(number -> events.append(StateKey.of("@events:long", "events"), Json.of(Map.of())));
        db.commit(events.build());
        agents.execute("events.delete_session", Map.of("id", "long"));
        assertThat(db.scan("@events:long", "")).hasSize(2_001);

        agents.purgeSession("long");

        assertThat(db.scan("@events:long", "")).isEmpty();
        assertThatThrownBy(() -> create("long", Map.of())).hasMessageContaining("an id is used once");
        assertThatThrownBy(() -> agents.purgeSession("never")).hasMessageContaining("not found");
    }

    @Test
    void aPruneSparesSessionsWithRecentEventsAndLeavesNoIndexEntries() {
        storeUnindexed(70);
        create("new", Map.of("user", "u7"));
        append("s7");

        assertThat(prune(Duration.ofDays(90), true)).hasSize(69).doesNotContain("s7", "new");
        assertThat(list(Map.of())).hasSize(71);
        assertThat(prune(Duration.ofDays(90), false)).hasSize(69);
        assertThat(list(Map.of("labels", Map.of("user", "u7")))).containsExactly("new", "s7");

        agents.purgeSession("s7");
        agents.purgeSession("new");
        assertThat(db.scan(CATALOGUE, "")).extracting(Entry::key).containsExactly("all", "indexed");
    }

    @Test
    void aSessionCreatedOnBothSidesOfAMergeIsListedOnce() {
        db.put("ada", "goal", Json.of("ship"));
        db.timelines().create("try");
        create("both", Map.of());
        db.onTimeline("try").agentLayer().execute("events.create_session", Map.of("id", "both"));

        db.timelines().merge("try", MergeChoice.OURS);

        assertThat(db.scan(CATALOGUE, "all/")).hasSize(1);
        db.commit(Commit.builder()
                .append(StateKey.of(CATALOGUE, "all"), Json.of("both"))
                .build());
        assertThat(list(Map.of())).as("as an earlier release merged it").containsExactly("both");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionThatAMergeReplacesIsFoundByItsNewLabels(boolean isDeleted) {
        storeUnindexed(70);
        db.timelines().create("try");
        create("both", Map.of("side", "main"));
        if (isDeleted) {
            agents.execute("events.delete_session", Map.of("id", "both"));
        }
        db.onTimeline("try")
                .agentLayer()
                .execute("events.create_session", Map.of("id", "both", "labels", Map.of("side", "try")));

        db.timelines().merge("try", MergeChoice.THEIRS);

        assertThat(list(Map.of("labels", Map.of("side", "try")))).containsExactly("both");
        assertThat(db.scan(CATALOGUE, "all/")).hasSize(71);
        IntStream.range(0, 64).forEach(number -> create("later" + number, Map.of()));
        assertThat(list(Map.of("labels", Map.of("side", "try"))))
                .as("once indexed")
                .containsExactly("both");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionsAreFoundAfterAnExportAndImport(boolean hasRetention) {
        IntStream.range(0, 130).forEach(number -> create("s" + number, Map.of("n", "s" + number)));
        agents.purgeSession("s1");
        if (hasRetention) {
            db.history().setRetention("default", RetentionPolicy.NONE.maxCommits(10));
            await().until(() -> db.history().retention("default").floorTs() > 100);
        }
        String export = CommandShell.on(node.address()).run("export").out();
        try (var target = SteppedClockNode.start();
                var imported = StatehouseClient.connect(target.address())) {
            var run = CommandShell.on(target.address()).runWith(export, "import", "-");
            assertThat(run.out()).as(run.err()).contains("Imported");
            AgentClient there = imported.agentLayer();
            there.execute("events.create_session", Map.of("id", "new", "labels", Map.of("n", "new")));
            // Enough to move the index, while the imported list is still shorter than it was.
            IntStream.range(0, 64)
                    .forEach(number -> there.execute(
                            "events.create_session",
                            Map.of("id", "later" + number, "labels", Map.of("n", "later" + number))));
            for (String id : List.of("s127", "s129", "new", "later63")) {
                assertThat(there.query("events.list_sessions", Map.of("labels", Map.of("n", id)))
                                .text())
                        .contains("\"id\":\"" + id + "\"");
            }
        }
    }

    @Test
    void largeEventsAndListItemsAreWrittenReadAndMerged() {
        String photo = "\ud83d" + "p".repeat(1_500_000);
        create("s", Map.of());
        db.timelines().create("try");
        StatehouseClient there = db.onTimeline("try");
        Json appended = there.agentLayer()
                .execute("events.append", Map.of("session_id", "s", "type", "photo", "payload", photo));
        Commit.Builder items = Commit.builder().append(StateKey.of("ada", "items"), Json.of(photo));
        IntStream.range(0, 1_000).forEach(number -> items.put(StateKey.of("bob", "k" + number), Json.of(number)));
        there.commit(items.build());
        assertThat(db.scan("bob", "")).isEmpty();

        db.timelines().merge("try", MergeChoice.REFUSE);

        assertThat(appended.toMap().get("payload")).isEqualTo(photo);
        assertThat(agents.query("events.state", Map.of("id", "s")).toMap().get("data"))
                .isEqualTo(Map.of("photo", photo));
        assertThat(agents.query("events.read", Map.of("id", "s")).text())
                .contains(Json.of(photo).text());
        assertThat(db.scan("ada", "items/")).extracting(Entry::value).containsExactly(Json.of(photo));
    }
}
