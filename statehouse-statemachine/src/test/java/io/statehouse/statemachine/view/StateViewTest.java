package io.statehouse.statemachine.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.ValueHome;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.ObservedStore;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StateViewTest {
    private static final Agent ADA = new Agent("default", "ada");
    private static final Key TASK = ADA.key("task");
    private static final int VERSIONS = 10_000;
    /** Halving ten thousand commits takes fourteen steps. */
    private static final int SEEKS_MAX = 17;

    private int seeks;
    private final ObservedStore store =
            new ObservedStore(new TreeStore(), (look, table) -> seeks += look == ObservedStore.Look.OPEN ? 0 : 1);

    @Test
    void anyOfManyVersionsIsFoundInAFewSeeks() {
        for (int version = 1; version <= VERSIONS; version++) {
            project(version, new KeyEvent.EntryPut(TASK, version, json(version)));
        }
        StateView view = view(VERSIONS);

        for (int version = 1; version <= VERSIONS; version += 37) {
            seeks = 0;
            StoredEntry entry = Objects.requireNonNull(view.findVersion(TASK, version));

            assertThat(entry.version()).isEqualTo(version);
            assertThat(seeks).isLessThanOrEqualTo(SEEKS_MAX);
        }
    }

    @Test
    void versionsOfOneCommitAreAllFound() {
        project(1, new KeyEvent.EntryPut(TASK, 1, json(1)));
        project(
                2,
                new KeyEvent.EntryPut(TASK, 2, json(2)),
                new KeyEvent.EntryDeleted(TASK, 3),
                new KeyEvent.EntryPut(TASK, 4, json(4)));

        StateView view = view(2);

        for (long version = 1; version <= 4; version++) {
            StoredEntry entry = Objects.requireNonNull(view.findVersion(TASK, version));
            assertThat(entry.version()).isEqualTo(version);
            assertThat(entry.isTombstone()).isEqualTo(version == 3);
        }
        assertThat(view.findVersion(TASK, 5)).isNull();
        assertThat(view(1).findVersion(TASK, 2)).isNull();
        assertThat(view.find(TASK)).isEqualTo(view.findVersion(TASK, 4));
    }

    @Test
    void aReadCostsTheSameHoweverLongTheHistoryIs() {
        for (int version = 1; version <= VERSIONS; version++) {
            project(version, new KeyEvent.EntryPut(TASK, version, json(version)));
        }
        seeks = 0;
        view(VERSIONS / 2).find(TASK);
        int ofThePast = seeks;
        seeks = 0;
        view(VERSIONS).find(TASK);

        // The head of the key, the version, and how far back the namespace is kept.
        assertThat(ofThePast).isEqualTo(3);
        assertThat(seeks).isEqualTo(3);
    }

    @Test
    void theWallTimeIsAskedForOnceAndOnlyWhereThereIsADeadline() {
        Agent bea = new Agent(Agent.DEFAULT_NAMESPACE, "bea");
        PageRequest all = new PageRequest("", null, 10, Long.MAX_VALUE);
        project(
                1,
                new KeyEvent.EntryPut(ADA.key("forever"), 1, json(1)),
                new KeyEvent.EntryPut(ADA.key("over"), 1, json(2), 100),
                new KeyEvent.EntryPut(ADA.key("to come"), 1, json(3), 101),
                new KeyEvent.EntryPut(bea.key("forever"), 1, json(4)));
        AtomicInteger asked = new AtomicInteger();
        StateView view = new StateView(store, new CommitTs(1), () -> {
            asked.incrementAndGet();
            return 100;
        });

        assertThat(view.find(ADA.key("forever"))).isNotNull();
        assertThat(view.keys(bea, all).items()).containsExactly("forever");
        assertThat(view.scan(bea, all).items()).hasSize(1);
        assertThat(asked).hasValue(0);
        assertThat(view.keys(ADA, all).items()).containsExactly("forever", "to come");
        assertThat(view.scan(ADA, all).items()).hasSize(2);
        assertThat(view.find(ADA.key("over"))).returns(true, StoredEntry::isTombstone);
        assertThat(view.find(ADA.key("to come"))).returns(false, StoredEntry::isTombstone);
        assertThat(view.wallMillis()).isEqualTo(100);
        assertThat(asked).hasValue(1);
    }

    @Test
    void pageOfLaterKeysEndsAndSaysWhereToContinue() {
        int keys = StateView.NAMES_SKIPPED_MAX + 5;
        List<KeyEvent> later = new ArrayList<>();
        for (int key = 0; key < keys; key++) {
            later.add(new KeyEvent.EntryPut(ADA.key(String.format(Locale.ROOT, "%06d", key)), 1, json(1)));
        }
        project(1, new KeyEvent.EntryPut(ADA.key("alive"), 1, json(1)));
        project(2, later.toArray(new KeyEvent[0]));

        ListPage<String> first = view(1).keys(ADA, new PageRequest("", null, 10, Long.MAX_VALUE));
        ListPage<String> second = view(1).keys(ADA, new PageRequest("", first.next(), 10, Long.MAX_VALUE));

        assertThat(first.items()).isEmpty();
        assertThat(first.next()).isNotNull();
        assertThat(second).isEqualTo(new ListPage<>(List.of("alive"), null));
        assertThat(view(1).keys(ADA, new PageRequest("", null, PageRequest.ALL, Long.MAX_VALUE)))
                .isEqualTo(new ListPage<>(List.of("alive"), null));
    }

    @Test
    void aPageEndsAfterTheItemThatPassesTheBytes() {
        project(
                1,
                new KeyEvent.EntryPut(ADA.key("a"), 1, json(1_000_000)),
                new KeyEvent.EntryPut(ADA.key("b"), 1, json(1_000_000)));

        ListPage<NamedEntry> page = view(1).scan(ADA, new PageRequest("", null, 10, 5));

        assertThat(page.items()).extracting(NamedEntry::name).containsExactly("a");
        assertThat(page.next()).isEqualTo("a");
    }

    private StateView view(long at) {
        return new StateView(store, new CommitPoint(new CommitTs(at), at));
    }

    private void project(long at, KeyEvent... events) {
        try (WriteUnit unit = new WriteUnit(store)) {
            for (KeyEvent event : events) {
                KeyIndexer.remove(KeyCodec.ofKey(event.key()), unit);
            }
            Projector.project(
                    new CommittedTransaction(
                            new CommitTs(at), at, new TxnId("t" + at), List.of(events), List.of(), CommitOrigin.NONE),
                    unit,
                    StateDigest.EMPTY,
                    ValueHome.VERSIONS);
            for (KeyEvent event : events) {
                KeyIndexer.add(KeyCodec.ofKey(event.key()), unit);
            }
            store.write(unit);
        }
    }

    private static JsonBytes json(long number) {
        return JsonBytes.ofTrusted(Long.toString(number).getBytes(StandardCharsets.UTF_8));
    }
}
