package io.statehouse.cli.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.client.Commit;
import io.statehouse.client.Entry;
import io.statehouse.client.Explanation;
import io.statehouse.client.Explanation.ExplainedRead;
import io.statehouse.client.Json;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.TimelineChange;
import io.statehouse.client.TimelineMerge;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TimelinesTest {
    private static final String TRY = "try";
    private static final StateKey LOG = StateKey.of("ada", "log");

    private final SteppedClockNode node = SteppedClockNode.start();
    private final StatehouseClient main = StatehouseClient.connect(node.address());

    @BeforeEach
    void begin() {
        main.put("ada", "goal", Json.of("ship"));
        main.put("ada", "plan", Json.of("old"));
        append(main, "before");
        main.timelines().create(TRY);
    }

    @AfterEach
    void close() {
        main.close();
        node.close();
    }

    private static void append(StatehouseClient client, String item) {
        client.commit(Commit.builder().append(LOG, Json.of(item)).build());
    }

    private static List<Json> items(StatehouseClient client) {
        return client.scan("ada", "log/").stream().map(Entry::value).toList();
    }

    private static @Nullable Json goal(StatehouseClient client) {
        return client.get("ada", "goal").value();
    }

    @Test
    void whatIsWrittenOnATimelineStaysThere() {
        StatehouseClient there = main.onTimeline(TRY);

        there.put("ada", "goal", Json.of("rest"));
        main.put("ada", "plan", Json.of("new"));

        assertThat(goal(there)).isEqualTo(Json.of("rest"));
        assertThat(goal(main)).isEqualTo(Json.of("ship"));
        assertThat(there.get("ada", "plan").value()).isEqualTo(Json.of("old"));
        assertThat(there.get("ada", "goal").version()).isEqualTo(2);
    }

    @Test
    void aTimelineBeginsWithACommitOrATime() {
        Entry first = main.get("ada", "goal");
        do {
            // A time stands for the last commit of its millisecond.
            main.put("ada", "clock", Json.of(1));
        } while (!main.get("ada", "clock").committedAt().isAfter(first.committedAt()));
        main.put("ada", "goal", Json.of("run"));
        CommandShell shell = CommandShell.on(node.address());

        for (String at :
                List.of(Long.toString(first.commitTs()), first.committedAt().toString())) {
            assertThat(shell.run("timeline", "create", "past", "--at", at).err())
                    .isEmpty();
            assertThat(goal(main.onTimeline("past"))).isEqualTo(Json.of("ship"));
            main.timelines().delete("past");
        }
    }

    @Test
    void aCallThatKnowsNoTimelinesIsRefused() {
        StatehouseClient there = main.onTimeline(TRY);

        assertThatThrownBy(() -> there.quotas().get("default"))
                .isInstanceOfSatisfying(
                        StatehouseException.Refused.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(RefusalCode.UNSUPPORTED));
    }

    @Test
    void aMergeTakesOverWhatOnlyTheTimelineHasChanged() {
        StatehouseClient there = main.onTimeline(TRY);
        there.put("ada", "goal", Json.of("rest"));
        there.delete("ada", "plan");
        there.put("ada", "idea", Json.of(1));
        there.delete("ada", "idea");
        append(there, "there");
        append(main, "here");

        assertThat(main.timelines().compare(TRY))
                .extracting(TimelineChange::key, TimelineChange::isConflict)
                .containsExactlyInAnyOrder(tuple("log", false), tuple("goal", false), tuple("plan", false));
        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(3);

        assertThat(goal(main)).isEqualTo(Json.of("rest"));
        assertThat(main.keys("ada").stream()).doesNotContain("plan", "idea");
        assertThat(items(main)).containsExactly(Json.of("before"), Json.of("here"), Json.of("there"));
        assertThat(main.timelines().compare(TRY)).isEmpty();
    }

    @Test
    void whatOneAgentHasChangedIsComparedByItself() {
        StatehouseClient there = main.onTimeline(TRY);
        there.put("ada", "goal", Json.of("rest"));
        there.put("bob", "goal", Json.of("run"));
        CommandShell shell = CommandShell.on(node.address());

        assertThat(shell.run("timeline", "compare", TRY, "--agent", "bob").out())
                .isEqualTo("""
                        AGENT  KEY   CHANGE  PARENT
                        bob    goal  put     unchanged
                        """);
        assertThat(shell.run("timeline", "compare", TRY, "--agent", "eve").out())
                .isEqualTo("Timeline 'try' has no changes of agent eve compared with its parent\n");
    }

    @Test
    void whoDecidesAConflictIsShownWhatBothHoldAndWhatTheyHeldBefore() {
        StatehouseClient there = main.onTimeline(TRY);
        there.put("ada", "goal", Json.of("rest"));
        there.delete("ada", "plan");
        append(there, "there");
        main.put("ada", "goal", Json.of("run"));
        CommandShell shell = CommandShell.on(node.address());

        assertThat(shell.run("timeline", "compare", TRY, "--values").out().lines())
                .containsExactly(
                        "ada  log  1 appended  unchanged",
                        "ada  goal  put  changed too",
                        "  before: \"ship\"",
                        "  main: \"run\"",
                        "  try: \"rest\"",
                        "ada  plan  deleted  unchanged",
                        "  before: \"old\"",
                        "  main: \"old\"",
                        "  try: nothing");
        assertThat(shell.run("timeline", "compare", TRY, "--values", "--json").out())
                .contains("\"base_value\":\"ship\",\"parent_value\":\"run\",\"value\":\"rest\"");
    }

    @Test
    void whatOneAgentHasChangedIsMergedByItselfAndTheRestLater() {
        StatehouseClient there = main.onTimeline(TRY);
        there.put("ada", "goal", Json.of("rest"));
        there.put("bob", "goal", Json.of("run"));
        append(there, "there");
        CommandShell shell = CommandShell.on(node.address());

        assertThat(shell.run("timeline", "merge", TRY, "--agent", "ada").out())
                .contains("Merged agent ada of timeline try: 2 keys");
        assertThat(goal(main)).isEqualTo(Json.of("rest"));
        assertThat(main.get("bob", "goal").exists()).isFalse();
        assertThat(main.timelines().compare(TRY))
                .extracting(TimelineChange::agentId)
                .containsExactly("bob");

        there.put("ada", "goal", Json.of("sleep"));
        append(there, "there again");
        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(3);

        assertThat(goal(main)).isEqualTo(Json.of("sleep"));
        assertThat(main.get("bob", "goal").value()).isEqualTo(Json.of("run"));
        assertThat(items(main)).containsExactly(Json.of("before"), Json.of("there"), Json.of("there again"));
    }

    @Test
    void onlyAnAgentWithKeysOfItsOwnIsMergedByItself() {
        main.onTimeline(TRY).put("bob", "goal", Json.of("run"));

        for (String agent : List.of("", "@events:research")) {
            assertThatThrownBy(
                            () -> main.timelines().merge(TimelineMerge.of(TRY).onlyAgent(agent)))
                    .isInstanceOf(StatehouseException.Refused.class);
        }
        assertThatThrownBy(() -> main.timelines()
                        .merge(TimelineMerge.of(TRY).onlyAgent("ada").theirs("bob", "goal")))
                .hasMessageContaining("only agent ada is being merged");
        assertThat(main.get("bob", "goal").exists()).isFalse();

        String longest = "a".repeat(1 << 10);
        main.onTimeline(TRY).put(longest, "goal", Json.of("run"));
        assertThat(main.timelines().merge(TimelineMerge.of(TRY).onlyAgent(longest)))
                .isEqualTo(1);
    }

    @Test
    void whatBothHaveChangedIsMergedAsToldOrNotAtAll() {
        StatehouseClient there = main.onTimeline(TRY);
        there.put("ada", "goal", Json.of("rest"));
        there.put("ada", "plan", Json.of("none"));
        main.put("ada", "goal", Json.of("run"));

        assertThatThrownBy(() -> main.timelines().merge(TRY, MergeChoice.REFUSE))
                .hasMessageContaining("goal");
        assertThat(main.get("ada", "plan").value()).isEqualTo(Json.of("old"));

        assertThat(main.timelines().merge(TRY, MergeChoice.OURS)).isEqualTo(1);
        assertThat(goal(main)).isEqualTo(Json.of("run"));
        assertThat(main.get("ada", "plan").value()).isEqualTo(Json.of("none"));

        there.put("ada", "goal", Json.of("sleep"));
        assertThat(main.timelines().merge(TRY, MergeChoice.THEIRS)).isEqualTo(1);
        assertThat(goal(main)).isEqualTo(Json.of("sleep"));
    }

    @Test
    void aListThatWasAlsoWrittenByOtherMeansIsNeverTaken() {
        StatehouseClient there = main.onTimeline(TRY);
        there.delete("ada", "log");
        append(there, "there");

        assertThatThrownBy(() -> main.timelines().merge(TRY, MergeChoice.THEIRS))
                .hasMessageContaining("log");
        assertThat(main.timelines().merge(TRY, MergeChoice.OURS)).isZero();

        assertThat(items(main)).containsExactly(Json.of("before"));
    }

    @Test
    void aKeyThatIsOnlyNamedLikeAnItemIsMergedByItself() {
        StatehouseClient there = main.onTimeline(TRY);
        List<String> keys = List.of("plan/1790000000000000000", "plan/0000000000000000001", "log/9999999999999999999");
        append(there, "there");
        for (String key : keys) {
            there.put("ada", key, Json.of("theirs"));
            main.put("ada", key, Json.of("ours"));
        }

        assertThat(main.timelines().merge(TRY, MergeChoice.THEIRS)).isEqualTo(4);

        assertThat(keys)
                .allMatch(key -> Json.of("theirs").equals(main.get("ada", key).value()));
    }

    @Test
    void whatItsParentWasMergedToSaysNothingOfATimeline() {
        StatehouseClient parent = main.onTimeline(TRY);
        parent.put("ada", "goal", Json.of("a"));
        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(1);
        parent.put("ada", "goal", Json.of("b"));
        parent.timelines().create("again");

        main.onTimeline("again").put("ada", "goal", Json.of("c"));
        parent.put("ada", "goal", Json.of("a"));

        assertThatThrownBy(() -> main.timelines().merge("again", MergeChoice.REFUSE))
                .hasMessageContaining("goal");
    }

    @Test
    void explainTellsWhereAMergedValueComesFromAlsoWhenTheTimelineIsGone() {
        String decided =
                main.onTimeline(TRY).put("ada", "goal", Json.of("rest")).transactionId();
        main.timelines().merge(TRY, MergeChoice.REFUSE);
        StateKey goal = StateKey.of("ada", "goal");

        assertThat(main.history().explain(goal, 2, false).reads())
                .singleElement()
                .returns(decided, ExplainedRead::transactionId)
                .returns(Json.of("rest"), ExplainedRead::value);
        main.timelines().delete(TRY);

        Explanation gone = main.history().explain(goal, 2, false);
        assertThat(gone.reads()).singleElement().matches(ExplainedRead::erased);
        assertThat(gone.event().origin().labels()).containsEntry("statehouse.merge.transactions", decided);
        assertThat(main.history().explain(decided, false).event().transactionId())
                .isEqualTo(decided);
    }

    @Test
    void eachKeyIsDecidedByItself() {
        StatehouseClient there = main.onTimeline(TRY);
        for (String key : List.of("goal", "plan", "idea", "note")) {
            there.put("ada", key, Json.of("theirs"));
            main.put("ada", key, Json.of("ours"));
        }
        there.put("ada", "new", Json.of("theirs"));
        append(there, "there");
        TimelineMerge merge = TimelineMerge.of(TRY)
                .theirs("ada", "goal")
                .ours("ada", "plan")
                .value("ada", "idea", Json.of("both"))
                .ours("ada", "new");

        assertThatThrownBy(() -> main.timelines().merge(merge)).hasMessageContaining("key note of ada");
        assertThat(main.timelines().merge(merge.conflicts(MergeChoice.OURS))).isEqualTo(3);

        assertThat(Stream.of("goal", "plan", "idea", "note", "new")
                        .map(key -> String.valueOf(main.get("ada", key).value())))
                .containsExactly("\"theirs\"", "\"ours\"", "\"both\"", "\"ours\"", "null");
        assertThat(items(main)).containsExactly(Json.of("before"), Json.of("there"));
        assertThat(main.timelines().compare(TRY)).isEmpty();
    }

    @Test
    void aDecisionThatFitsNoChangeIsRefused() {
        append(main.onTimeline(TRY), "there");

        assertThatThrownBy(() -> main.timelines().merge(TimelineMerge.of(TRY).theirs("ada", "gaol")))
                .hasMessageContaining("gaol");
        assertThatThrownBy(() -> main.timelines().merge(TimelineMerge.of(TRY).value("ada", "log", Json.of(1))))
                .hasMessageContaining("it is a list");
        assertThat(items(main)).containsExactly(Json.of("before"));
    }

    @Test
    void aMergeIsOneCommitHoweverManyKeysItTakes() {
        StatehouseClient there = main.onTimeline(TRY);
        for (int hundred = 0; hundred < 15; hundred++) {
            Commit.Builder puts = Commit.builder();
            for (int key = 0; key < 100; key++) {
                puts.put(StateKey.of("bulk", hundred + "/" + key), Json.of(key));
            }
            there.commit(puts.build());
        }

        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(1_500);

        assertThat(main.scan("bulk", "").stream().map(Entry::commitTs).distinct())
                .hasSize(1);
        assertThat(main.keys("bulk").stream()).hasSize(1_500);
    }

    @Test
    void aMergeWritesToNoEventSessionThatHasAWriterOnTheParent() {
        execute(main, "events.create_session", Map.of("id", "research", "writers", "reject"));
        main.timelines().create("again");
        StatehouseClient there = main.onTimeline("again");
        var event = Map.of("session_id", "research", "type", "custom", "fences", openWriter(there, "one"));
        execute(there, "events.append", event);
        Object leases = openWriter(main, "two");

        assertThatThrownBy(() -> main.timelines().merge("again", MergeChoice.THEIRS))
                .hasMessageContaining("event session research has a writer on the parent: two");
        execute(main, "lease.release", Map.of("fences", leases));

        assertThat(main.timelines().merge("again", MergeChoice.REFUSE)).isEqualTo(1);
        assertThat(main.agentLayer()
                        .query("events.read", Map.of("id", "research"))
                        .text())
                .contains("custom");
    }

    private static Object openWriter(StatehouseClient on, String writer) {
        Json opened = execute(on, "events.open_writer", Map.of("id", "research", "writer", writer));
        return Objects.requireNonNull(opened.toMap().get("leases"));
    }

    private static Json execute(StatehouseClient on, String method, Map<String, ?> params) {
        return on.agentLayer().execute(method, params);
    }

    @Test
    void aMergeThatIsTooLargeSaysHowLargeItIsAndWhatToDo() {
        String large = "x".repeat(900_000);
        StatehouseClient there = main.onTimeline(TRY);
        for (int key = 0; key < 5; key++) {
            there.put("bulk", "k" + key, Json.of(large));
        }

        assertThatThrownBy(() -> main.timelines().merge(TRY, MergeChoice.REFUSE))
                .hasMessageContaining("transactionBytesMax is 4194304")
                .hasMessageContaining("commit some of its keys to the parent yourself")
                .hasMessageContaining("Resolve a list that you copied this way as ours");
        main.put("bulk", "k0", Json.of(large));

        assertThat(main.timelines().merge(TRY, MergeChoice.REFUSE)).isEqualTo(4);
    }
}
