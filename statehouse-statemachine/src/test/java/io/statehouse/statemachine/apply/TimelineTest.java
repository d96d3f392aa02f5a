package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.ObservedStore;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TimelineTest {
    private static final Agent ADA = new Agent("lab", "ada");
    private static final Key TASK = ADA.key("task");
    private static final Key OTHER = ADA.key("other");
    private static final PageRequest ALL = new PageRequest("", null, PageRequest.ALL, Long.MAX_VALUE);

    private final TreeStore store = new TreeStore();
    private final StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    private final CoreCommands commands = new CoreCommands(state);

    @Test
    void aTimelineHasWhatItsParentHadAndWhatIsWrittenThereStaysThere() {
        commands.put(TASK, "first");
        TimelineId tried = fork("try", TimelineId.MAIN, null);
        commands.put(TASK, "second");
        commands.put(on(tried, OTHER), "only here");

        assertThat(value(on(tried, TASK))).isEqualTo("first");
        assertThat(value(TASK)).isEqualTo("second");
        assertThat(state.view().find(OTHER)).isNull();
        assertThat(state.view().keys(on(tried, TASK).agent(), ALL).items()).containsExactly("other", "task");
        assertThat(state.view().keys(ADA, ALL).items()).containsExactly("task");
    }

    @Test
    void versionsGoOnFromTheInheritedOneAndListsAreAppendedTo() {
        commands.put(TASK, "first");
        commands.write("append-1", new KeyOperation.Append(OTHER, CoreCommands.json("a")));
        TimelineId tried = fork("try", TimelineId.MAIN, null);

        commands.put(on(tried, TASK), "second");
        commands.write("append-2", new KeyOperation.Append(on(tried, OTHER), CoreCommands.json("b")));
        commands.write("append-3", new KeyOperation.Append(OTHER, CoreCommands.json("c")));

        assertThat(entry(on(tried, TASK)).version()).isEqualTo(2);
        assertThat(value(on(tried, KeyOperation.Append.item(OTHER, 1)))).isEqualTo("a");
        assertThat(value(on(tried, KeyOperation.Append.item(OTHER, 2)))).isEqualTo("b");
        assertThat(value(KeyOperation.Append.item(OTHER, 2))).isEqualTo("c");
    }

    @Test
    void aDeleteThereHidesWhatTheParentHolds() {
        commands.put(TASK, "first");
        TimelineId tried = fork("try", TimelineId.MAIN, null);

        commands.write("gone", new KeyOperation.Delete(on(tried, TASK)));

        assertThat(entry(on(tried, TASK)).isTombstone()).isTrue();
        assertThat(value(TASK)).isEqualTo("first");
    }

    @Test
    void anInheritedValueEndsWithItsDeadline() {
        commands.write("lease", new KeyOperation.Put(TASK, CoreCommands.json("held"), 1_000));
        TimelineId tried = fork("try", TimelineId.MAIN, null);

        commands.now += 1_000;
        commands.put(OTHER, "time goes on");

        assertThat(entry(on(tried, TASK)).isTombstone()).isTrue();
        Reply taken = commands.execute(new CommitTransaction(
                new TxnId("take"),
                List.of(new KeyOperation.Put(on(tried, TASK), CoreCommands.json("mine"))),
                List.of(new CommitCondition.Absent(on(tried, TASK))),
                List.of(),
                CommitOrigin.NONE));
        assertThat(taken).isInstanceOf(Reply.Committed.class);
        assertThat(entry(on(tried, TASK)).version()).isEqualTo(2);
    }

    @Test
    void whoBeginsBeforeATimelineWasMadeIsAChildOfItsParent() {
        commands.put(TASK, "first");
        TimelineId one = fork("one", TimelineId.MAIN, null);
        TimelineId two = fork("two", one, new CommitTs(1));

        assertThat(Objects.requireNonNull(state.timeline("lab", "two")).parent().timeline())
                .isEqualTo(TimelineId.MAIN);
        assertThat(delete(one)).isInstanceOf(Reply.Committed.class);
        assertThat(value(on(two, TASK))).isEqualTo("first");
    }

    @Test
    void whatCannotBeMadeOrDeletedIsRefusedWithTheReason() {
        commands.put(TASK, "first");
        TimelineId one = fork("one", TimelineId.MAIN, null);
        fork("two", one, null);

        assertThat(create("one", TimelineId.MAIN, null)).isEqualTo(invalid("name", "a timeline of this name exists"));
        assertThat(create("main", TimelineId.MAIN, null)).isInstanceOf(Reply.Invalid.class);
        assertThat(create("three", new TimelineId(9), null)).isEqualTo(invalid("timeline", "there is no timeline 9"));
        assertThat(create("three", TimelineId.MAIN, new CommitTs(99)))
                .isEqualTo(invalid("commit_ts", "commit 99 has not happened; the last one is 3"));
        assertThat(delete(one)).isEqualTo(invalid("timeline", "other timelines were made from it; delete them first"));
        assertThat(delete(TimelineId.MAIN)).isInstanceOf(Reply.Invalid.class);
        IntStream.rangeClosed(3, 8).forEach(depth -> fork("depth-" + depth, new TimelineId(depth - 1), null));
        assertThat(create("nine", new TimelineId(8), null))
                .isEqualTo(new Reply.LimitExceeded("timelineDepthMax", 8, 9));
    }

    @Test
    void aTimelineBelongsToItsNamespaceAlone() {
        TimelineId tried = fork("try", TimelineId.MAIN, null);
        Key elsewhere = new Agent(tried, "other", "ada").key("task");

        assertThat(commands.execute(new CommitTransaction(
                        new TxnId("t"),
                        List.of(new KeyOperation.Put(elsewhere, CoreCommands.json("1"))),
                        List.of(),
                        List.of(),
                        CommitOrigin.NONE)))
                .isEqualTo(invalid("timeline", "there is no timeline 1"));
        assertThatThrownBy(() -> state.view().find(elsewhere)).isInstanceOf(NoTimelineException.class);
    }

    @Test
    void nobodyFindsADeletedTimelineAndItsNumberIsNotGivenAgain() {
        commands.put(TASK, "first");
        TimelineId tried = fork("try", TimelineId.MAIN, null);
        commands.put(on(tried, TASK), "second");
        StateView before = state.view();

        assertThat(delete(tried)).isInstanceOf(Reply.Committed.class);

        assertThatThrownBy(() -> before.find(on(tried, TASK))).isInstanceOf(NoTimelineException.class);
        assertThatThrownBy(() -> state.view().scan(on(tried, TASK).agent(), ALL))
                .isInstanceOf(NoTimelineException.class);
        assertThat(fork("try", TimelineId.MAIN, null)).isEqualTo(new TimelineId(2));
    }

    @Test
    void theValuesOfADeletedTimelineGoAndTheProofHolds() {
        commands.put(TASK, "first");
        TimelineId tried = fork("try", TimelineId.MAIN, null);
        for (int key = 0; key < 2_500; key++) {
            commands.put(on(tried, ADA.key("k" + key)), "value");
        }
        delete(tried);
        int ticks = 0;
        for (; state.isRetentionDue(commands.now); ticks++) {
            commands.execute(new RetainDue());
        }

        assertThat(ticks).isGreaterThan(1);
        assertThat(rows(Table.VERSIONS)).isEqualTo(1);
        assertThat(rows(Table.HEADS)).isEqualTo(1);
        try (Verification verification = state.verify(CommitTs.ZERO)) {
            Verification.Verdict verdict = null;
            while (verdict == null) {
                verdict = verification.next(1_000).verdict();
            }
            assertThat(verdict.reason()).isEmpty();
        }
        assertThat(Rebuild.run(store, new TreeStore()).isSame()).isTrue();
    }

    @Test
    void aTimelineWithATimeToLiveIsDeletedWhenThatIsOverAfterThoseMadeFromIt() {
        Reply made = commands.execute(new CreateTimeline(
                new TxnId("short"),
                "lab",
                "short",
                new CreateTimeline.Fork(TimelineId.MAIN, null),
                5_000,
                true,
                CommitOrigin.NONE));
        TimelineId child = fork("child", number(made), null);
        assertThat(Objects.requireNonNull(state.timeline("lab", "child")))
                .returns(commands.now + 5_000, LiveTimeline::endsMillis)
                .returns(true, LiveTimeline::isWithoutEffects);

        commands.now += 4_999;
        assertThat(state.isRetentionDue(commands.now)).isFalse();
        commands.now += 1;
        assertThat(state.isRetentionDue(commands.now)).isTrue();
        commands.execute(new RetainDue());

        assertThat(state.timelines("lab")).isEmpty();
        assertThatThrownBy(() -> state.view().find(on(child, TASK))).isInstanceOf(NoTimelineException.class);
    }

    @Test
    void whatIsMadeFromATimelineWithoutEffectsHasNoneWhereverItBegins() {
        commands.put(TASK, "first");
        TimelineId tried = number(commands.execute(new CreateTimeline(
                new TxnId("try"),
                "lab",
                "try",
                new CreateTimeline.Fork(TimelineId.MAIN, null),
                0,
                true,
                CommitOrigin.NONE)));

        fork("now", tried, null);
        fork("earlier", tried, new CommitTs(1));

        assertThat(state.timelines("lab")).hasSize(3).allMatch(LiveTimeline::isWithoutEffects);
        assertThat(Objects.requireNonNull(state.timeline("lab", "earlier"))
                        .parent()
                        .timeline())
                .isEqualTo(TimelineId.MAIN);
    }

    @Test
    void retentionKeepsWhatATimelineReads() {
        commands.put(TASK, "first");
        TimelineId tried = fork("try", TimelineId.MAIN, null);
        commands.execute(new SetRetention(new TxnId("keep"), "lab", new RetentionLimits(0, 1, 0)));
        for (int write = 0; write < 20; write++) {
            commands.put(TASK, "later");
        }
        commands.now += 60_000;
        while (state.isRetentionDue(commands.now)) {
            commands.execute(new RetainDue());
        }
        assertThat(value(on(tried, TASK))).isEqualTo("first");

        delete(tried);
        while (state.isRetentionDue(commands.now)) {
            commands.execute(new RetainDue());
        }

        assertThat(state.retention(TimelineId.MAIN, "lab").floor()).isGreaterThan(new CommitTs(2));
    }

    @Test
    void retentionGoesOnWithEachCommitUpToWhatATimelineReads() {
        commands.execute(new SetRetention(new TxnId("keep"), "lab", new RetentionLimits(0, 1, 0)));
        commands.put(TASK, "first");
        commands.put(TASK, "second");
        TimelineId tried = fork("try", TimelineId.MAIN, null);
        commands.now += 60_000;
        commands.put(TASK, "third");

        assertThat(state.retention(TimelineId.MAIN, "lab").floor()).isEqualTo(new CommitTs(2));
        assertThat(value(on(tried, TASK))).isEqualTo("second");
    }

    @Test
    void aMergeMayHaveTenTimesTheOperationsOfAnotherTransaction() {
        int most = Limits.DEFAULT.mergeOperationsMax() + 1;
        List<KeyOperation> puts = IntStream.range(0, most + 1)
                .<KeyOperation>mapToObj(key -> new KeyOperation.Put(ADA.key("k" + key), CoreCommands.json("a")))
                .toList();

        assertThat(commands.execute(merge("other", puts.subList(0, most), false)))
                .isEqualTo(new Reply.LimitExceeded("transactionOperationsMax", 1_000, most));
        assertThat(commands.execute(merge("more", puts, true)))
                .isEqualTo(new Reply.LimitExceeded("transactionOperationsMax", most, most + 1L));
        assertThat(commands.execute(merge("most", puts.subList(0, most), true))).isInstanceOf(Reply.Committed.class);
    }

    private static CommitTransaction merge(String id, List<KeyOperation> operations, boolean isMerge) {
        return new CommitTransaction(new TxnId(id), operations, List.of(), List.of(), CommitOrigin.NONE, isMerge);
    }

    @Test
    void aForkCostsTheSameWhateverTheNamespaceHolds() {
        assertThat(looksOfAFork(10_000)).isEqualTo(looksOfAFork(10)).isNotEmpty();
    }

    private static List<String> looksOfAFork(int keys) {
        List<String> looks = new ArrayList<>();
        TreeStore rows = new TreeStore();
        StateMachine state = StateMachine.open(
                new ObservedStore(rows, (look, table) -> looks.add(look + " " + table)), Limits.DEFAULT);
        CoreCommands commands = new CoreCommands(state);
        for (int key = 0; key < keys; key++) {
            commands.put(ADA.key("k" + key), "value");
        }
        int before = StoreDump.of(rows).size();
        looks.clear();
        commands.execute(new CreateTimeline(
                new TxnId("fork"),
                "lab",
                "try",
                new CreateTimeline.Fork(TimelineId.MAIN, null),
                0,
                false,
                CommitOrigin.NONE));
        looks.add((StoreDump.of(rows).size() - before) + " rows");
        return looks;
    }

    @Test
    void aStoreThatIsTakenBackHasTheTimelinesOfThen() {
        commands.put(TASK, "first");
        TimelineId kept = fork("kept", TimelineId.MAIN, null);
        commands.put(on(kept, TASK), "second");
        CommitTs then = state.view().at();
        TimelineId later = fork("later", kept, null);
        commands.put(on(later, TASK), "third");
        commands.put(on(kept, TASK), "fourth");
        delete(later);
        commands.execute(new RetainDue());
        fork("last", kept, null);
        state.close();

        Rewind.run(store, then);
        StateMachine rewound = StateMachine.open(store, Limits.DEFAULT);

        assertThat(rewound.timelines("lab")).extracting(LiveTimeline::name).containsExactly("kept");
        assertThat(Objects.requireNonNull(rewound.view().find(on(kept, TASK))).value())
                .isEqualTo(CoreCommands.json("second"));
        try (Verification verification = rewound.verify(CommitTs.ZERO)) {
            Verification.Verdict verdict = null;
            while (verdict == null) {
                verdict = verification.next(1_000).verdict();
            }
            assertThat(verdict.reason()).isEmpty();
        }
    }

    private int rows(Table table) {
        int rows = 0;
        try (Cursor cursor = store.ascending(table, KeyRange.all())) {
            while (cursor.advance()) {
                rows++;
            }
        }
        return rows;
    }

    private TimelineId fork(String name, TimelineId parent, @Nullable CommitTs at) {
        return number(create(name, parent, at));
    }

    private Reply create(String name, TimelineId parent, @Nullable CommitTs at) {
        TxnId id = new TxnId("create " + state.progress().position());
        return commands.execute(
                new CreateTimeline(id, "lab", name, new CreateTimeline.Fork(parent, at), 0, false, CommitOrigin.NONE));
    }

    private Reply delete(TimelineId timeline) {
        TxnId id = new TxnId("delete " + state.progress().position());
        return commands.execute(new DeleteTimeline(id, "lab", timeline, CommitOrigin.NONE));
    }

    private static TimelineId number(Reply reply) {
        return new TimelineId(((Reply.Committed) reply).versions().getFirst().intValue());
    }

    private static Reply invalid(String field, String reason) {
        return new Reply.Invalid(field, reason);
    }

    private static Key on(TimelineId timeline, Key key) {
        return new Agent(timeline, key.agent().namespace(), key.agent().id()).key(key.name());
    }

    private StoredEntry entry(Key key) {
        return Objects.requireNonNull(state.view().find(key));
    }

    private String value(Key key) {
        return String.valueOf(entry(key).value()).replace("\"", "");
    }
}
