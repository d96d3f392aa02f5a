package io.statehouse.statemachine.apply;

import static io.statehouse.statemachine.apply.CoreCommands.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.rebuild.Backfill;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.MeteredStore;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.view.PageRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No log entry reads or writes without bound, whatever the sizes of the commits before it. */
@Tag("cluster")
class BoundedStepsTest {
    private static final Agent DOCS = new Agent("ns", "docs");
    private static final long MIB = 1 << 20;
    private static final int BATCHES = 16;
    private static final int PER_BATCH = 10;

    private static final Agent WORDY = new Agent("n".repeat(900), "a".repeat(900));
    private static final int LONG_BATCHES = 3;
    private static final String LAST_PREFIX = (LONG_BATCHES - 1) + "/";

    /** Ten make a commit of 4 MB. */
    private static final JsonBytes DOCUMENT = CoreCommands.json("x".repeat(400_000));

    private static final JsonBytes SMALL = CoreCommands.json("x");

    private final TreeStore rows = new TreeStore();
    private final MeteredStore store = new MeteredStore(rows);
    private final StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    private final CoreCommands commands = new CoreCommands(state);

    @Test
    void retentionRewritesFewLargeCommitsInEachEntry() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        loadAndSupersedeOneOfEach();
        commands.now += Limits.RETENTION_GRACE.toMillis();

        for (int entry = 0; state.isRetentionDue(commands.now); entry++) {
            assertThat(entry).isLessThan(BATCHES);
            store.reset();
            store.failAfter(1);
            commands.executeTogether(Collections.nCopies(5, new RetainDue()));
            assertThat(store.largestUnitBytes()).isLessThan(17 * MIB);
            assertThat(store.bytesRead()).isLessThan(80 * MIB);
        }

        assertSupersededAreErased(state);
    }

    @Test
    void commitsOfOneEntryShareItsRetentionBudget() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        loadAndSupersedeOneOfEach();
        commands.now += Limits.RETENTION_GRACE.toMillis();
        store.reset();

        commands.executeTogether(IntStream.range(0, 100)
                .mapToObj(n -> transaction("small-" + n, 1, i -> new KeyOperation.Put(DOCS.key("other"), SMALL)))
                .toList());

        assertThat(store.bytesRead()).isBetween(MIB, 40 * MIB);
    }

    @Test
    void retentionResumesInsideALargePrefixDelete() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        for (int batch = 0; batch < 5; batch++) {
            String prefix = batch + "/";
            commands.execute(transaction(prefix, 1_000, i -> new KeyOperation.Put(DOCS.key(prefix + i), SMALL)));
        }
        commands.write("all", new KeyOperation.DeletePrefix(DOCS, ""));
        commands.execute(new SetRetention(new TxnId("policy"), "ns", new RetentionLimits(1, 0, 0)));
        commands.now += Limits.RETENTION_GRACE.toMillis();

        int versions = 10_000;
        while (state.isRetentionDue(commands.now)) {
            commands.execute(new RetainDue());
            int left = rows.all(Table.VERSIONS, KeyRange.all()).size();
            assertThat(versions - left).isLessThanOrEqualTo(2_000);
            versions = left;
        }

        assertThat(versions).isEqualTo(5_000);
        RetentionPropertiesTest.assertIntact(state);
    }

    @Test
    void oldEntryErasesEverythingAtOnceInSmallUnits() {
        loadAndSupersedeOneOfEach();
        store.reset();
        long activity = state.activity();

        assertThat(commands.retainAll()).isEqualTo(1);

        assertThat(store.largestUnitBytes()).isLessThan(21 * MIB);
        assertThat(state.activity()).isGreaterThan(activity);
        assertSupersededAreErased(state);
    }

    @Test
    void oldEntryIsCompletedAfterACrashBetweenItsUnits() {
        loadAndSupersedeOneOfEach();
        store.failAfter(3);

        assertThatThrownBy(commands::retainAll).isInstanceOf(StoreFailedException.class);

        assertThat(Backfill.isNeeded(rows)).isTrue();
        assertSupersededAreErased(StateMachine.open(rows, Limits.DEFAULT));
        assertThat(Backfill.isNeeded(rows)).isFalse();
    }

    @Test
    void oldEntryUpdatesTheKeyIndexInSmallUnits() {
        List<Command> entry = loadAndDeleteLongKeys();
        CommitTs loaded = state.view().at();
        store.reset();

        assertThat(commands.executeTogether(entry)).allMatch(Reply.Committed.class::isInstance);

        assertThat(store.largestUnitBytes()).isLessThan(31 * MIB);
        assertThat(Backfill.isNeeded(rows)).isFalse();
        assertLongKeysAreIndexed(state, loaded);
    }

    @Test
    void keyIndexIsRebuiltAfterACrashBetweenTheUnitsOfAnOldEntry() {
        List<Command> entry = loadAndDeleteLongKeys();
        CommitTs loaded = state.view().at();
        store.failAfter(2);

        assertThatThrownBy(() -> commands.executeTogether(entry)).isInstanceOf(StoreFailedException.class);

        assertLongKeysAreIndexed(StateMachine.open(rows, Limits.DEFAULT), loaded);
    }

    @Test
    void quotaCountsLargeValuesInStepsAndDeletesThemWithoutReadingThem() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        load();
        commands.execute(new SetQuota(new TxnId("quota"), "ns", new Quota(1L << 40, 0, 0)));

        assertThat(commands.retainAll()).isEqualTo(2);
        assertThat(state.usage("ns").bytes()).isBetween(64_000_000L, 64_010_000L);
        RetentionPropertiesTest.assertIntact(state);

        store.reset();
        commands.write("all", new KeyOperation.DeletePrefix(DOCS, ""));
        assertThat(store.bytesRead()).isLessThan(MIB);
        assertThat(state.usage("ns").bytes()).isZero();
    }

    @Test
    void expiryOfOneEntryIsBoundedByTheBytesOfTheKeys() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        Agent wordy = new Agent("n".repeat(1_000), "a".repeat(1_000));
        for (int batch = 0; batch < 4; batch++) {
            String prefix = batch + "k".repeat(900);
            commands.execute(
                    transaction("t" + batch, 1_000, i -> new KeyOperation.Put(wordy.key(prefix + i), SMALL, 1)));
        }
        commands.now += 2;

        commands.executeTogether(Collections.nCopies(4, new ExpireDue()));
        assertThat(rows.all(Table.DEADLINES, KeyRange.all())).hasSizeBetween(2_500, 2_900);

        for (int tick = 0; tick < 3; tick++) {
            commands.execute(new ExpireDue());
        }
        assertThat(state.nextDeadlineMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void repliesOfLargeCommitsAreForgottenOverSeveralEntries() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        load();
        commands.now += 2 * Limits.DEFAULT.txnIdRetention().toMillis();

        commands.executeTogether(Collections.nCopies(BATCHES, new ExpireDue()));
        assertThat(state.progress().ledgerSweep().commitsSwept().value()).isEqualTo(9);

        commands.executeTogether(Collections.nCopies(BATCHES, new ExpireDue()));
        assertThat(state.progress().ledgerSweep().commitsSwept().value()).isEqualTo(BATCHES);
    }

    private void load() {
        for (int batch = 0; batch < BATCHES; batch++) {
            String prefix = batch + "/";
            commands.execute(transaction(prefix, PER_BATCH, i -> new KeyOperation.Put(DOCS.key(prefix + i), DOCUMENT)));
        }
    }

    private void loadAndSupersedeOneOfEach() {
        load();
        commands.execute(transaction("withdraw", BATCHES, i -> new KeyOperation.Put(DOCS.key(i + "/0"), SMALL)));
        commands.execute(new SetRetention(new TxnId("policy"), "ns", new RetentionLimits(0, 0, 1)));
    }

    /** Returns an entry that deletes the keys by prefix, then writes two of the last again and deletes one of those. */
    private List<Command> loadAndDeleteLongKeys() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.TIMELINES));
        List<Command> entry = new ArrayList<>();
        for (int batch = 0; batch < LONG_BATCHES; batch++) {
            String prefix = batch + "/";
            commands.execute(transaction(prefix, 1_000, i -> new KeyOperation.Put(WORDY.key(prefix + i), SMALL)));
            entry.add(transaction("drop" + prefix, 1, i -> new KeyOperation.DeletePrefix(WORDY, prefix)));
        }
        entry.add(transaction("again", 2, i -> new KeyOperation.Put(WORDY.key(LAST_PREFIX + i), SMALL)));
        entry.add(transaction("twice", 1, i -> new KeyOperation.Delete(WORDY.key(LAST_PREFIX + i))));
        return entry;
    }

    private static void assertLongKeysAreIndexed(StateMachine state, CommitTs loaded) {
        PageRequest all = new PageRequest("", null, PageRequest.ALL, Long.MAX_VALUE);
        assertThat(state.view().keys(WORDY, all).items()).containsExactly(LAST_PREFIX + 1);
        assertThat(state.viewAt(loaded).keys(WORDY, all).items()).hasSize(LONG_BATCHES * 1_000);
        RetentionPropertiesTest.assertIntact(state);
    }

    private static void assertSupersededAreErased(StateMachine state) {
        for (int batch = 0; batch < BATCHES; batch++) {
            List<KeyEvent> events = Objects.requireNonNull(state.journal().find(new CommitTs(batch + 1)))
                    .events();
            assertThat(events.stream().filter(KeyEvent.EntryErased.class::isInstance))
                    .containsExactly(new KeyEvent.EntryErased(DOCS.key(batch + "/0"), 1, true));
        }
        RetentionPropertiesTest.assertIntact(state);
    }
}
