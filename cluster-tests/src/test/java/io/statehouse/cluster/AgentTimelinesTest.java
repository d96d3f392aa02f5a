package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Approval;
import io.statehouse.client.Approvals;
import io.statehouse.client.Budgets;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.Lease;
import io.statehouse.client.Leases;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.NewTimeline;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.Spend;
import io.statehouse.client.Spender;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.TimelineChange;
import io.statehouse.client.TimelineMerge;
import io.statehouse.node.EmbeddedStatehouse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The agent layer on timelines: what describes the work is forked, what stands for the world outside is one for all. */
class AgentTimelinesTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Json MAIL = Json.parse("{\"to\":\"ada\"}");
    private static final String TRY = "try";
    private static final String SESSION = "research-7";
    private static final StateKey PLAN = StateKey.of("ada", "plan");

    private static EmbeddedStatehouse node;
    private static StatehouseClient connection;
    private StatehouseClient main;

    @BeforeAll
    static void start() {
        node = EmbeddedStatehouse.inMemory();
        connection = StatehouseClient.connect(node.address());
    }

    @AfterAll
    static void stop() {
        connection.close();
        node.close();
    }

    @BeforeEach
    void isolate() {
        main = connection.inNamespace("timelines-" + UUID.randomUUID());
    }

    private StatehouseClient fork() {
        main.timelines().create(TRY);
        return main.onTimeline(TRY);
    }

    private static void append(StatehouseClient on, String text) {
        on.agentLayer()
                .execute(
                        "events.append",
                        Map.of(
                                "session_id",
                                SESSION,
                                "type",
                                "user_message",
                                "payload",
                                text,
                                "metadata",
                                Map.of("model", "large", "duration_ms", 5)));
    }

    private void session(String writers) {
        main.agentLayer().execute("events.create_session", Map.of("id", SESSION, "writers", writers));
    }

    private static List<Object> payloads(StatehouseClient on) {
        return read(on).stream().<Object>map(event -> event.get("payload")).toList();
    }

    private static List<Map<?, ?>> read(StatehouseClient on) {
        Object events = on.agentLayer()
                .query("events.read", Map.of("id", SESSION))
                .toMap()
                .get("events");
        return ((List<?>) Objects.requireNonNull(events))
                .stream().<Map<?, ?>>map(event -> (Map<?, ?>) event).toList();
    }

    private static String totals(StatehouseClient on) {
        return on.agentLayer().query("events.totals", Map.of("id", SESSION)).text();
    }

    private static String state(StatehouseClient on) {
        return on.agentLayer().query("events.state", Map.of("id", SESSION)).text();
    }

    private static void assertRefused(RefusalCode code, String reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        StatehouseException.Refused.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(code));
    }

    @Test
    void aSessionHasTheEventsOfItsParentUpToTheForkAndThenItsOwn() {
        session("append");
        append(main, "find it");
        StatehouseClient there = fork();
        String before = state(there);
        append(main, "here");
        append(there, "there");
        append(there, "there again");

        assertThat(payloads(main)).containsExactly("find it", "here");
        assertThat(payloads(there)).containsExactly("find it", "there", "there again");
        assertThat(read(there).get(2).get("sequence_number")).hasToString("3");
        assertThat(before).contains("\"event_count\":1", "find it");
        assertThat(state(there)).contains("\"event_count\":3", "there again");
        assertThat(state(main)).contains("\"event_count\":2", "here");
        assertThat(totals(there)).contains("\"duration_ms\":15");
        assertThat(there.history()
                        .explain(StateKey.of("@events:" + SESSION, "totals"), 3, false)
                        .toString())
                .contains("events.append");
    }

    @Test
    void aSessionHasAWriterOfItsOwnOnEachTimeline() {
        session("reject");
        Map<String, String> one = Map.of("id", SESSION, "writer", "one");
        main.agentLayer().execute("events.open_writer", one);
        StatehouseClient there = fork();

        Json opened = there.agentLayer().execute("events.open_writer", one);
        Map<String, Object> event = Map.of(
                "session_id",
                SESSION,
                "type",
                "custom",
                "fences",
                Objects.requireNonNull(opened.toMap().get("leases")));
        there.agentLayer().execute("events.append", event);

        assertRefused(
                RefusalCode.RULE_BROKEN,
                "already has a writer",
                () -> there.agentLayer().execute("events.open_writer", one));
        assertRefused(
                RefusalCode.RULE_BROKEN,
                "only from its writer",
                () -> main.agentLayer().execute("events.append", event));
        assertThat(read(there)).hasSize(1);
        assertThat(read(main)).isEmpty();
    }

    @Test
    void whatAToolHasDoneOnOneTimelineIsDoneOnEach() {
        AtomicInteger sent = new AtomicInteger();
        StatehouseClient there = fork();

        Json onMain = main.agentLayer().tools("w").once("mail", MAIL, () -> Json.of(sent.incrementAndGet()));
        Json onTimeline = there.agentLayer().tools("w").once("mail", MAIL, () -> Json.of(sent.incrementAndGet()));
        there.agentLayer().tools("w").once("call", MAIL, () -> Json.of(sent.incrementAndGet()));
        main.timelines().delete(TRY);
        main.agentLayer().tools("w").once("call", MAIL, () -> Json.of(sent.incrementAndGet()));

        assertThat(onTimeline).isEqualTo(onMain);
        assertThat(sent).hasValue(2);
        assertRefused(
                RefusalCode.INVALID_REQUEST,
                "timeline",
                () -> there.agentLayer().query("tools.get", Map.of("key", "k")));
    }

    @Test
    void whereThereAreNoEffectsOnlyKnownOutcomesAreAnswered() {
        AtomicInteger sent = new AtomicInteger();
        main.agentLayer().tools("w").once("mail", MAIL, () -> Json.of(sent.incrementAndGet()));
        main.timelines().create(NewTimeline.of(TRY).withoutEffects());
        main.onTimeline(TRY).timelines().create("child");

        for (String name : List.of(TRY, "child")) {
            var tools = main.onTimeline(name).agentLayer().tools("w");
            assertThat(tools.once("mail", MAIL, () -> Json.of(sent.incrementAndGet())))
                    .isEqualTo(Json.of(1));
            assertRefused(
                    RefusalCode.RULE_BROKEN,
                    "created without effects",
                    () -> tools.once("call", MAIL, () -> Json.of(sent.incrementAndGet())));
        }
        assertThat(sent).hasValue(1);
        assertThat(main.timelines().list()).allMatch(timeline -> timeline.isWithoutEffects());
    }

    @Test
    void anExecutionUnderAKeyIsOneForAllTimelines() {
        String user = id(main.agentLayer().execute("create_user", Map.of("username", "ada")));
        String session = id(main.agentLayer().execute("create_session", Map.of("user_id", user)));
        StatehouseClient there = fork();
        Map<String, String> owners = Map.of("user_id", user, "session_id", session);
        String goalThere = goal(there, owners);

        Json done = execution(there, owners, goalThere);
        Json again = execution(main, owners, goal(main, owners));

        assertThat(again).isEqualTo(done);
        assertRefused(
                RefusalCode.KEY_NOT_FOUND,
                "Goal",
                () -> main.agentLayer().query("list_tool_executions", Map.of("goal_id", goalThere)));
    }

    private static String id(Json answer) {
        return String.valueOf(answer.toMap().get("id"));
    }

    private static String goal(StatehouseClient on, Map<String, String> owners) {
        var goal = new HashMap<>(owners);
        goal.put("title", "write to her");
        goal.put("description", "by mail");
        return id(on.agentLayer().execute("create_goal", goal));
    }

    private static Json execution(StatehouseClient on, Map<String, String> owners, String goal) {
        var execution = new HashMap<>(owners);
        execution.put("goal_id", goal);
        execution.put("tool_name", "mail");
        execution.put("tool_input", "ada");
        execution.put("idempotency_key", "mail-1");
        return on.agentLayer().execute("execute_tool_idempotent", execution);
    }

    @Test
    void aLeaseIsHeldOnAllTimelinesAndGuardsTheCommitsOfEach() {
        Leases here = main.agentLayer().leases("one");
        Lease lease = here.tryAcquire(LONG, "printer").orElseThrow();
        StatehouseClient there = fork();

        assertThat(there.agentLayer().leases("two").tryAcquire(LONG, "printer")).isEmpty();
        there.commit(Commit.builder().put(PLAN, MAIL).fence(lease).build());
        there.agentLayer().leases("two").takeOver(LONG, "printer");

        assertRefused(
                RefusalCode.FENCED,
                "printer",
                () -> there.commit(Commit.builder().put(PLAN, MAIL).fence(lease).build()));
        assertRefused(
                RefusalCode.FENCED,
                "printer",
                () -> main.commit(Commit.builder().put(PLAN, MAIL).fence(lease).build()));
    }

    @Test
    void anApprovalIsUsedOnceForAllTimelines() {
        Approvals approvals = main.agentLayer().approvals("buyer");
        approvals.approve(approvals.request("order", "buy", MAIL, "", LONG), "ada", "fine");
        StatehouseClient there = fork();
        Approval approved = there.agentLayer().approvals("buyer").require("order", "buy", MAIL);

        there.commit(Commit.builder().put(PLAN, MAIL).use(approved).build());

        assertRefused(
                RefusalCode.FENCED,
                "already used",
                () -> main.commit(Commit.builder().put(PLAN, MAIL).use(approved).build()));
        assertThat(approvals.get("order").status()).isEqualTo(Approval.Status.USED);
    }

    @Test
    void aBudgetBoundsAllTimelinesTogether() {
        Budgets budgets = main.agentLayer().budgets();
        budgets.set("agent:buyer", Budgets.Period.TOTAL, Spend.NONE.calls(2));
        Spender buyer = Spender.agent("buyer");
        Budgets there = fork().agentLayer().budgets();

        budgets.reserve(buyer, Spend.NONE.calls(1), LONG);
        there.settle(there.reserve(buyer, Spend.NONE.calls(1), LONG), Spend.NONE.calls(1));

        assertRefused(
                RefusalCode.QUOTA_EXCEEDED, "0 of 2 calls left", () -> there.reserve(buyer, Spend.NONE.calls(1), LONG));
    }

    @Test
    void documentsOfAGuildAreOfTheirTimelineAndACheckpointIsNotMerged() {
        update(main, 1);
        main.agentLayer().execute("guild.checkpoint", Map.of("guild_id", "g", "name", "early"));
        StatehouseClient there = fork();
        update(there, 2);
        there.agentLayer().execute("guild.checkpoint", Map.of("guild_id", "g", "name", "late"));
        update(there, 3);
        there.agentLayer().execute("guild.restore", Map.of("guild_id", "g", "name", "early"));
        update(main, 9);
        update(main, 9);
        update(main, 9);
        update(main, 9);

        assertThat(fetched(there)).contains("\"step\":1", "\"version\":4");
        assertThat(fetched(main)).contains("\"step\":9", "\"version\":5");
        assertThat(main.timelines().merge(TRY, MergeChoice.THEIRS)).isPositive();
        assertThat(fetched(main)).contains("\"step\":1", "\"version\":6");
        assertRefused(
                RefusalCode.KEY_NOT_FOUND,
                "late",
                () -> main.agentLayer().execute("guild.restore", Map.of("guild_id", "g", "name", "late")));
    }

    private static void update(StatehouseClient on, int step) {
        on.agentLayer().execute("state.update", Map.of("guild_id", "g", "state_update", Map.of("step", step)));
    }

    private static String fetched(StatehouseClient on) {
        return on.agentLayer().query("state.fetch", Map.of("guild_id", "g")).text();
    }

    @Test
    void anIdThatWasUsedOnOneTimelineIsNoRepetitionOnAnother() {
        String id = main.newTransactionId();
        StatehouseClient there = fork();
        Json ada = there.agentLayer().execute(id, "create_user", Map.of("username", "ada"));

        assertThat(there.agentLayer().execute(id, "create_user", Map.of("username", "ada")))
                .isEqualTo(ada);
        assertRefused(
                RefusalCode.TRANSACTION_ID_REUSED,
                id,
                () -> main.agentLayer().execute(id, "create_user", Map.of("username", "ada")));
    }

    @Test
    void aMergedSessionGoesOnWithTheEventsOfTheTimelineAtTheirTimes() {
        session("append");
        append(main, "find it");
        StatehouseClient there = fork();
        append(there, "there");
        there.agentLayer().execute("events.create_session", Map.of("id", "new"));
        Object time = read(there).get(1).get("timestamp");

        assertThat(main.timelines().compare(TRY))
                .extracting(TimelineChange::key)
                .containsExactlyInAnyOrder("events", "all", "session");
        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(3);

        assertThat(payloads(main)).containsExactly("find it", "there");
        assertThat(read(main).get(1).get("timestamp")).isEqualTo(time);
        assertThat(totals(main)).isEqualTo(totals(there));
        assertThat(main.agentLayer().query("events.list_sessions", Map.of()).text())
                .contains("new", SESSION);

        append(there, "more");
        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(1);
        assertThat(payloads(main)).containsExactly("find it", "there", "more");
    }

    @Test
    void aSessionThatBothHaveContinuedIsOneConflict() {
        session("append");
        append(main, "find it");
        StatehouseClient there = fork();
        append(main, "here");
        append(there, "there");
        append(there, "there again");

        assertRefused(RefusalCode.RULE_BROKEN, "events", () -> main.timelines().merge(TRY, MergeChoice.REFUSE));
        var merge = TimelineMerge.of(TRY).theirs("@events:" + SESSION, "events");
        assertThat(main.timelines().merge(merge)).isEqualTo(1);

        assertThat(payloads(main)).containsExactly("find it", "here", "there", "there again");
        assertThat(totals(main)).contains("\"duration_ms\":20", "\"events\":4");
        assertThat(state(main)).contains("\"event_count\":4", "there again");

        append(main, "here");
        append(there, "lost");
        assertThat(main.timelines().merge(TRY, MergeChoice.OURS)).isZero();
        assertThat(read(main)).hasSize(5);
        assertThat(totals(main)).contains("\"duration_ms\":25");
    }
}
