package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.HoldCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A timeline keeps the past that it inherited, and holds back nothing else. */
class TimelineRetentionTest {
    private static final Agent ADA = new Agent("ns", "ada");
    private static final Key PLAN = ADA.key("plan");

    private final TreeStore store = new TreeStore();
    private final StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    private final CoreCommands commands = new CoreCommands(state);

    @BeforeEach
    void raiseLevel() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
    }

    @Test
    void versionsWrittenAfterTheForkAreErased() {
        keep(1);
        put(PLAN, 1);
        TimelineId fork = commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 4);
        put(ADA.key("later"), 5);

        commands.retainAll();

        assertThat(stored(ADA.key("later"))).containsExactly(5L);
        assertThat(stored(PLAN)).containsExactly(5L, 1L);
        assertThat(listed(PLAN)).containsExactly(5L);
        assertThat(listed(on(fork))).containsExactly(1L);
        assertThatThrownBy(() -> state.viewAt(new CommitTs(4)).find(PLAN)).isInstanceOf(CompactedException.class);
        RetentionPropertiesTest.assertIntact(state);
    }

    @Test
    void timelineKeepsTheHistoryThatThePolicyLeftAtItsFork() {
        keep(3);
        put(PLAN, 5);
        TimelineId fork = commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 10);

        commands.retainAll();

        assertThat(listed(on(fork))).containsExactly(5L, 4L, 3L);
        assertThat(state.retention(fork, "ns").floor()).isEqualTo(new CommitTs(3));
        assertThat(state.viewAt(new CommitTs(3)).find(on(fork)))
                .isNotNull()
                .extracting(StoredEntry::version)
                .isEqualTo(3L);
        assertThatThrownBy(() -> state.viewAt(new CommitTs(2)).find(on(fork))).isInstanceOf(CompactedException.class);
    }

    @Test
    void tighterPolicyRaisesTheFloorOfATimelineThatMainHasPassed() {
        keep(3);
        put(PLAN, 3);
        TimelineId fork = commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 10);
        commands.retainAll();

        keep(1);
        commands.retainAll();

        assertThat(stored(PLAN)).containsExactly(13L, 3L);
        assertThat(state.retention(fork, "ns").floor()).isEqualTo(new CommitTs(3));
    }

    @Test
    void heldVersionsAreErasedWithTheLastTimelineThatReadsThem() {
        keep(2);
        put(PLAN, 3);
        TimelineId first = commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 5);
        commands.retainAll();
        TimelineId second = commands.fork("ns", first, new CommitTs(2));
        assertThat(state.retention(second, "ns").floor()).isEqualTo(new CommitTs(2));

        delete(first);
        assertThat(stored(PLAN)).containsExactly(8L, 7L, 2L);
        assertThat(listed(on(second))).containsExactly(2L);

        delete(second);
        assertThat(stored(PLAN)).containsExactly(8L, 7L);
        assertThat(store.all(Table.META, HoldCodec.all())).isEmpty();
        RetentionPropertiesTest.assertIntact(state);
    }

    @Test
    void heldVersionsStayWhileTheNamespaceKeepsEverything() {
        keep(1);
        put(PLAN, 1);
        TimelineId fork = commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 1);
        commands.retainAll();

        keep(0);
        delete(fork);

        assertThat(stored(PLAN)).containsExactly(2L, 1L);
    }

    @Test
    void rebuiltStoreReleasesTheSameVersions() {
        keep(1);
        put(PLAN, 1);
        commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 3);
        commands.retainAll();
        TreeStore rebuilt = new TreeStore();

        assertThat(Rebuild.run(store, rebuilt).isSame()).isTrue();

        assertThat(StoreDump.of(rebuilt).keySet()).isEqualTo(StoreDump.of(store).keySet());
    }

    @Test
    void restoreDropsTheHoldsOfLaterCommits() {
        keep(1);
        put(PLAN, 1);
        commands.fork("ns", TimelineId.MAIN, null);
        put(PLAN, 1);
        commands.retainAll();
        assertThat(store.all(Table.META, HoldCodec.all())).hasSize(1);

        Rewind.run(store, new CommitTs(1));

        StateMachine restored = StateMachine.open(store, Limits.DEFAULT);
        restored.execute(
                new LogPosition(2, 0),
                new LoggedBatch(new Stamp(commands.now, new byte[16]), 1, 1, List.of(new RetainDue())));
        assertThat(stored(PLAN)).containsExactly(1L);
    }

    private void keep(int versions) {
        TxnId id = new TxnId("keep-" + versions);
        commands.execute(new SetRetention(id, "ns", new RetentionLimits(0, 0, versions)));
    }

    private void put(Key key, int times) {
        for (int time = 0; time < times; time++) {
            commands.put(key, "value");
        }
    }

    private void delete(TimelineId timeline) {
        commands.execute(new DeleteTimeline(new TxnId("delete-" + timeline.id()), "ns", timeline, CommitOrigin.NONE));
        commands.retainAll();
    }

    private static Key on(TimelineId timeline) {
        return new Agent(timeline, "ns", "ada").key(PLAN.name());
    }

    private List<Long> stored(Key key) {
        return store.all(Table.VERSIONS, KeyRange.ofPrefix(KeyCodec.ofKey(key))).stream()
                .map(row -> KeyCodec.versionOfVersion(row.key()))
                .toList();
    }

    private List<Long> listed(Key key) {
        return state.view().versions(key, Long.MAX_VALUE, 100, Long.MAX_VALUE).stream()
                .map(StoredEntry::version)
                .toList();
    }
}
