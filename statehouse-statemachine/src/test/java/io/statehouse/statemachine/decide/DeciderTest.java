package io.statehouse.statemachine.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeciderTest {
    private static final Key TASK = new Agent("agents", "ada").key("task");
    private static final Key OTHER = new Agent("agents", "ada").key("other");
    private static final CommitPoint POINT = new CommitPoint(new CommitTs(9), 9_000);
    private static final KeyHead WRITTEN = new KeyHead(6, new CommitTs(7), true);
    private static final KeyHead DELETED = new KeyHead(6, new CommitTs(7), false);
    private static final Limits LIMITS = new Limits(8, 8, 16, 9, 3, 60, 2, 2, 6, Duration.ofHours(1));

    private final Decider decider = new Decider(LIMITS);

    @Test
    void aPutMakesTheNextVersion() {
        Decision decision = decide(WRITTEN, new KeyOperation.Put(TASK, json("1")));

        assertThat(decision.reply()).isEqualTo(new Reply.Committed(new CommitTs(9), 9_000, List.of(7L), false));
        assertThat(decision.events()).containsExactly(new KeyEvent.EntryPut(TASK, 7, json("1")));
    }

    @Test
    void aDeleteOfAKeyThatWasNeverWrittenMakesTombstoneVersionOne() {
        Decision decision = decide(KeyHead.NEVER, new KeyOperation.Delete(TASK));

        assertThat(decision.events()).containsExactly(new KeyEvent.EntryDeleted(TASK, 1));
    }

    @Test
    void writeDeleteWriteInOneTransactionMakesThreeVersionsInOrder() {
        Decision decision = decide(
                WRITTEN,
                new KeyOperation.Put(TASK, json("1")),
                new KeyOperation.Delete(TASK),
                new KeyOperation.Put(TASK, json("2")));

        assertThat(decision.events())
                .containsExactly(
                        new KeyEvent.EntryPut(TASK, 7, json("1")),
                        new KeyEvent.EntryDeleted(TASK, 8),
                        new KeyEvent.EntryPut(TASK, 9, json("2")));
    }

    @Test
    void numberingGoesOnAfterADelete() {
        assertThat(decide(DELETED, new KeyOperation.Put(TASK, json("1"))).events())
                .containsExactly(new KeyEvent.EntryPut(TASK, 7, json("1")));
    }

    @Test
    void aTransactionWithoutOperationsCommits() {
        Decision decision = decide(WRITTEN);

        assertThat(decision.reply()).isEqualTo(new Reply.Committed(new CommitTs(9), 9_000, List.of(), false));
        assertThat(decision.events()).isEmpty();
    }

    @Test
    void conditionsAreJudgedByTheNewestVersion() {
        assertThat(conflict(WRITTEN, new CommitCondition.VersionEquals(TASK, 6)))
                .isNull();
        assertThat(conflict(WRITTEN, new CommitCondition.VersionEquals(TASK, 5)))
                .isNotNull();
        assertThat(conflict(KeyHead.NEVER, new CommitCondition.VersionEquals(TASK, 0)))
                .isNull();
        assertThat(conflict(WRITTEN, new CommitCondition.Exists(TASK))).isNull();
        assertThat(conflict(DELETED, new CommitCondition.Exists(TASK))).isNotNull();
        assertThat(conflict(KeyHead.NEVER, new CommitCondition.Exists(TASK))).isNotNull();
        assertThat(conflict(WRITTEN, new CommitCondition.Absent(TASK))).isNotNull();
        assertThat(conflict(DELETED, new CommitCondition.Absent(TASK))).isNull();
        assertThat(conflict(KeyHead.NEVER, new CommitCondition.Absent(TASK))).isNull();
        assertThat(conflict(WRITTEN, new CommitCondition.UnchangedSince(TASK, new CommitTs(7))))
                .isNull();
        assertThat(conflict(DELETED, new CommitCondition.UnchangedSince(TASK, new CommitTs(6))))
                .isNotNull();
        assertThat(conflict(KeyHead.NEVER, new CommitCondition.UnchangedSince(TASK, CommitTs.ZERO)))
                .isNull();
    }

    @Test
    void aSumIsComparedExactlyAndMissingFieldsAreZero() {
        List<String> fields = List.of("n", "missing", "n");

        assertThat(conflict(WRITTEN, new CommitCondition.SumAtMost(TASK, fields, "2.0")))
                .isNull();
        assertThat(conflict(WRITTEN, new CommitCondition.SumAtMost(TASK, fields, "1.99999999999999999999")))
                .isEqualTo(new Reply.Conflict(TASK, 0, 6, new CommitTs(7)));
        assertThat(conflict(DELETED, new CommitCondition.SumAtMost(TASK, fields, "0")))
                .isNull();
        assertThat(conflict(DELETED, new CommitCondition.SumAtMost(TASK, fields, "-1")))
                .isNotNull();
        assertThat(checks(List.of(new CommitCondition.SumAtMost(TASK, fields, "0")), List.of())
                        .neededLevel())
                .isEqualTo(FeatureLevel.SUM_CONDITIONS);
    }

    @Test
    void aSumConditionFailsOnAValueThatCannotBeAdded() {
        var bound = new CommitCondition.SumAtMost(TASK, List.of("n"), "5");

        assertThat(List.of("1", "[]", "{\"n\":\"1\"}", "{\"n\":null}", "{\"n\":{}}", "{\"n\":-1e999999999}"))
                .noneMatch(value -> SumBounds.holds(bound, json(value), LIMITS));
    }

    @Test
    void aChangeOfAnyKeyOfAnAgentIsAConflictThatNamesIt() {
        Agent ada = TASK.agent();

        assertThat(conflict(WRITTEN, new CommitCondition.AgentUnchangedSince(ada, new CommitTs(7))))
                .isNull();
        assertThat(conflict(WRITTEN, new CommitCondition.AgentUnchangedSince(ada, new CommitTs(6))))
                .isEqualTo(new Reply.Conflict(OTHER, 0, 6, new CommitTs(7)));
    }

    @Test
    void aPutUntilAMomentThatHasComeTakesTheValueAway() {
        assertThat(decide(WRITTEN, until(9_001)).events())
                .containsExactly(new KeyEvent.EntryPut(TASK, 7, json("1"), 9_001));
        assertThat(decide(WRITTEN, until(9_000)).events()).containsExactly(new KeyEvent.EntryDeleted(TASK, 7));
        assertThat(decide(WRITTEN, until(-1)).reply()).isEqualTo(new Reply.Invalid("expires_ms", "is negative"));
    }

    private static KeyOperation until(long wallMillis) {
        return new KeyOperation.Put(TASK, json("1"), new Lifetime.Until(wallMillis));
    }

    @Test
    void aFailedConditionRefusesAllAndNamesWhatStandsThere() {
        CommitTransaction commit = new CommitTransaction(
                new TxnId("t"),
                List.of(new KeyOperation.Put(OTHER, json("1"))),
                List.of(new CommitCondition.Exists(TASK), new CommitCondition.VersionEquals(TASK, 5)),
                List.of(),
                CommitOrigin.NONE);

        Decision decision = decider.decide(commit, POINT, heads(WRITTEN));

        assertThat(decision.reply()).isEqualTo(new Reply.Conflict(TASK, 1, 6, new CommitTs(7)));
        assertThat(decision.events()).isEmpty();
    }

    @Test
    void conditionsSeeTheStateBeforeTheTransaction() {
        CommitTransaction commit = new CommitTransaction(
                new TxnId("t"),
                List.of(new KeyOperation.Put(TASK, json("1"))),
                List.of(new CommitCondition.Absent(TASK)),
                List.of(),
                CommitOrigin.NONE);

        assertThat(decider.decide(commit, POINT, heads(KeyHead.NEVER)).reply()).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void everyLimitIsNamedWhenItIsPassed() {
        KeyOperation put = new KeyOperation.Put(TASK, json("1"));
        assertThat(limit(commit(Collections.nCopies(4, put)))).isEqualTo("transactionOperationsMax 3 4");
        assertThat(limit(commit(List.of(new KeyOperation.Put(TASK, json("\"" + "x".repeat(15) + "\""))))))
                .isEqualTo("valueBytesMax 16 17");
        assertThat(limit(commit(Collections.nCopies(3, new KeyOperation.Delete(TASK)))))
                .isEqualTo("none");
        assertThat(limit(commit(Collections.nCopies(3, new KeyOperation.Put(TASK, json("12345678"))))))
                .isEqualTo("transactionBytesMax 60 63");
        assertThat(limit(commit(List.of(
                        new KeyOperation.Delete(new Agent("agents", "ada").key("\u0131\u0131\u0131\u0131\u0131"))))))
                .isEqualTo("keyBytesMax 8 10");
        assertThat(limit(commit(
                        List.of(new KeyOperation.Delete(new Agent("agents", "\ud83d\ude00\ud83d\ude00x").key("k"))))))
                .isEqualTo("idBytesMax 8 9");
        assertThat(limit(commit(List.of(new KeyOperation.Delete(new Agent("\u20ac\u20ac\u20ac", "a").key("k"))))))
                .isEqualTo("idBytesMax 8 9");
        assertThat(limit(checks(Collections.nCopies(3, new CommitCondition.Exists(TASK)), List.of())))
                .isEqualTo("conditionsMax 2 3");
        assertThat(limit(checks(List.of(), Collections.nCopies(3, new RecordedRead(TASK, 1)))))
                .isEqualTo("readSetMax 2 3");
        assertThat(limit(new CommitTransaction(
                        new TxnId("t"),
                        List.of(),
                        List.of(),
                        List.of(),
                        new CommitOrigin("me", "id", List.of(new CommitOrigin.Label("a", "bc"))))))
                .isEqualTo("originBytesMax 6 7");
    }

    @Test
    void emptyNamesAndUnknownTimelinesAreInvalid() {
        assertThat(invalid(new Agent("", "a").key("k"))).isEqualTo("namespace");
        assertThat(invalid(new Agent("n", "").key("k"))).isEqualTo("agent_id");
        assertThat(invalid(new Agent("n", "a").key(""))).isEqualTo("key");
        assertThat(invalid(new Agent(new TimelineId(1), "n", "a").key("k"))).isEqualTo("timeline");
        assertThat(new RequestRules(LIMITS).firstViolation(new TxnId("")))
                .isEqualTo(new Reply.Invalid("txn_id", "is empty"));
        assertThat(new RequestRules(LIMITS).firstViolation(new TxnId("123456789")))
                .isEqualTo(new Reply.LimitExceeded("idBytesMax", 8, 9));
    }

    /** Every key stands like this, and the last commit wrote to another one. */
    private static KeyHeads heads(KeyHead head) {
        return new KeyHeads() {
            @Override
            public int featureLevel() {
                return FeatureLevel.LATEST;
            }

            @Override
            public boolean exists(TimelineId timeline, String namespace) {
                return timeline.equals(TimelineId.MAIN);
            }

            @Override
            public KeyHead headOf(Key key) {
                return head;
            }

            @Override
            public @Nullable JsonBytes valueOf(Key key) {
                return head.hasValue() ? json("{\"n\":1}") : null;
            }

            @Override
            public Found keysOf(Agent agent, String prefix, int looksMax) {
                return new Found(List.of(agent.key(prefix + "1"), agent.key(prefix + "2")), 2);
            }

            @Override
            public @Nullable Change firstChangeAfter(CommitTs commitTs, Agent agent) {
                return head.commitTs().isAfter(commitTs) ? new Change(OTHER, head.version(), head.commitTs()) : null;
            }
        };
    }

    private Decision decide(KeyHead head, KeyOperation... operations) {
        return decider.decide(commit(List.of(operations)), POINT, heads(head));
    }

    private @Nullable Reply conflict(KeyHead head, CommitCondition condition) {
        Reply reply = decider.decide(checks(List.of(condition), List.of()), POINT, heads(head))
                .reply();
        return reply instanceof Reply.Conflict ? reply : null;
    }

    private String limit(CommitTransaction commit) {
        return decider.decide(commit, POINT, heads(WRITTEN)).reply() instanceof Reply.LimitExceeded exceeded
                ? exceeded.limit() + " " + exceeded.max() + " " + exceeded.actual()
                : "none";
    }

    private String invalid(Key key) {
        Reply reply = decide(KeyHead.NEVER, new KeyOperation.Delete(key)).reply();
        assertThat(decider.decide(
                                checks(List.of(new CommitCondition.Absent(key)), List.of()),
                                POINT,
                                heads(KeyHead.NEVER))
                        .reply())
                .isEqualTo(reply);
        return reply instanceof Reply.Invalid broken ? broken.field() : "none";
    }

    private static CommitTransaction commit(List<KeyOperation> operations) {
        return new CommitTransaction(new TxnId("t"), operations, List.of(), List.of(), CommitOrigin.NONE);
    }

    private static CommitTransaction checks(List<CommitCondition> conditions, List<RecordedRead> reads) {
        return new CommitTransaction(new TxnId("t"), List.of(), conditions, reads, CommitOrigin.NONE);
    }

    private static JsonBytes json(String text) {
        return JsonBytes.ofTrusted(text.getBytes(StandardCharsets.UTF_8));
    }
}
