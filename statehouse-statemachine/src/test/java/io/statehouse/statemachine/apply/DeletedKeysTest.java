package io.statehouse.statemachine.apply;

import static io.statehouse.statemachine.apply.CoreCommands.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.proof.Verification.Verdict;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.storage.MeteredStore;
import io.statehouse.statemachine.storage.ObservedStore;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Listings and deletes by prefix cost what the live keys cost. */
class DeletedKeysTest {
    private static final Agent QUEUE = new Agent("ns", "queue");
    private static final JsonBytes VALUE = CoreCommands.json("v");
    private static final List<String> LIVE = List.of("task/z0", "task/z1", "task/z2");

    /** Far below the number of deleted keys. */
    private static final int ROWS_READ_MAX = 400;

    /** A delete by prefix may look at 1,000 keys. */
    private static final Limits FEW = new Limits(40, 24, 64, 200, 10, 4_000, 3, 3, 24, Limits.DEFAULT.txnIdRetention());

    private final TreeStore rows = new TreeStore();
    private final MeteredStore store = new MeteredStore(rows);
    private final StateMachine state = StateMachine.open(store, FEW);
    private final CoreCommands commands = new CoreCommands(state);
    private int batches;

    @Test
    void listingsSkipDeletedAndExpiredKeys() {
        putLive();
        churn(QUEUE);
        for (int batch = 0; batch < 100; batch++) {
            write(QUEUE, "ttl" + batch, key -> new KeyOperation.Put(key, VALUE, 1));
            commands.now += 2;
        }
        commands.execute(new ExpireDue());

        assertCheapListings(state.view(), QUEUE);
    }

    @Test
    void listingsOfThePastSkipKeysDeletedBeforeAndMadeAfter() {
        putLive();
        churn(QUEUE);
        CommitTs then = state.view().at();
        churn(QUEUE);
        LIVE.forEach(name -> commands.write("drop-" + name, new KeyOperation.Delete(QUEUE.key(name))));

        assertCheapListings(state.viewAt(then), QUEUE);
    }

    @Test
    void timelineSkipsItsOwnDeletedKeysAndThoseOfItsParent() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.LIVE_PREFIX_DELETES));
        putLive();
        churn(QUEUE);
        Agent there = new Agent(commands.fork("ns", TimelineId.MAIN, null), "ns", "queue");
        churn(QUEUE);
        churn(there);
        commands.write("drop", new KeyOperation.DeletePrefix(QUEUE, ""));

        assertCheapListings(state.view(), there);
        assertCheapDelete(there);
    }

    @Test
    void timelineLearnsToSkipTheInheritedKeysThatItDeleted() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.LIVE_PREFIX_DELETES));
        putLive();
        IntStream.range(0, 200).forEach(batch -> write(QUEUE, "b" + batch, key -> new KeyOperation.Put(key, VALUE)));
        Agent there = new Agent(commands.fork("ns", TimelineId.MAIN, null), "ns", "queue");
        CommitTs forked = state.view().at();
        IntStream.range(0, 200).forEach(batch -> write(there, "b" + batch, KeyOperation.Delete::new));
        for (PageRequest.Order order : PageRequest.Order.values()) {
            assertThat(names(state.view(), there, order)).hasSameSizeAs(LIVE);
        }

        assertCheapListings(state.view(), there);

        commands.put(there.key("task/b150/5"), "again");
        assertThat(names(state.view(), there, PageRequest.Order.FIRST_NAME))
                .hasSize(4)
                .startsWith("task/b150/5");
        assertThat(state.view()
                        .keys(there, new PageRequest("task/b0/", null, 10, 100))
                        .items())
                .isEmpty();
        assertThat(names(state.viewAt(forked), there, PageRequest.Order.LAST_NAME))
                .hasSize(2_003);
        assertThat(commands.execute(transaction("all", 1, i -> new KeyOperation.DeletePrefix(there, ""))))
                .isInstanceOfSatisfying(
                        Reply.Committed.class,
                        done -> assertThat(done.deleted()).hasSize(4));
    }

    @Test
    void deleteByPrefixIgnoresDeletedKeysFromLevelTen() {
        putLive();
        churn(QUEUE);
        assertThat(commands.execute(transaction("early", 1, i -> new KeyOperation.DeletePrefix(QUEUE, ""))))
                .isEqualTo(new Reply.LimitExceeded("prefixKeysMax", 1_000, 1_001));

        commands.execute(new RaiseFeatureLevel(FeatureLevel.LIVE_PREFIX_DELETES));

        assertCheapDelete(QUEUE);
    }

    @Test
    void deletesByPrefixBeyondTheRoomOfAnEntryAreToldToRetry() {
        StateMachine large = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        CoreCommands there = new CoreCommands(large);
        there.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        List<Command> deletes = new ArrayList<>();
        for (int batch = 0; batch < 4; batch++) {
            Agent agent = new Agent("ns", batch + "a".repeat(900));
            there.execute(transaction("put" + batch, 1_000, i -> new KeyOperation.Put(agent.key("k" + i), VALUE)));
            deletes.add(transaction("delete" + batch, 1, i -> new KeyOperation.DeletePrefix(agent, "")));
        }

        List<Reply> replies = there.executeTogether(deletes);

        assertThat(replies.subList(0, 2)).hasOnlyElementsOfType(Reply.Committed.class);
        assertThat(replies.subList(2, 4))
                .allMatch(reply -> reply instanceof Reply.LimitExceeded limit
                        && limit.limit().equals(Limits.ENTRY_EDIT_WORK));
        assertThat(there.executeTogether(deletes)).hasOnlyElementsOfType(Reply.Committed.class);
    }

    @Test
    void keyThatIsWrittenAgainDuringAListingIsStillListed() {
        commands.put(QUEUE.key("k"), "first");
        CommitPoint then = state.progress().point();
        commands.write("delete", new KeyOperation.Delete(QUEUE.key("k")));
        int[] opened = {0};
        Store observed = new ObservedStore(rows, (look, table) -> {
            // After the live keys were read, and before the deleted ones are.
            if (look == ObservedStore.Look.OPEN && table == Table.META && ++opened[0] == 2) {
                commands.put(QUEUE.key("k"), "again");
            }
        });

        assertThat(new StateView(observed, then)
                        .keys(QUEUE, new PageRequest("", null, 10, 100))
                        .items())
                .containsExactly("k");
        assertThat(state.view().at().value()).isEqualTo(3);
    }

    @Test
    void longListingsOfAnyCommitMatchTheHistory() {
        Random random = RandomSeed.random(DeletedKeysTest.class);
        TreeSet<String> live = new TreeSet<>();
        List<List<String>> history = new ArrayList<>();
        for (int commit = 0; commit < 150; commit++) {
            commands.execute(transaction("t" + commit, 10, i -> {
                Key key = QUEUE.key("k" + random.nextInt(400));
                return live.add(key.name()) || !live.remove(key.name())
                        ? new KeyOperation.Put(key, VALUE)
                        : new KeyOperation.Delete(key);
            }));
            history.add(List.copyOf(live));
        }

        for (int commit = 0; commit < history.size(); commit += 1 + random.nextInt(9)) {
            StateView view = state.viewAt(new CommitTs(commit + 1));
            assertThat(names(view, QUEUE, PageRequest.Order.FIRST_NAME)).isEqualTo(history.get(commit));
            assertThat(names(view, QUEUE, PageRequest.Order.LAST_NAME))
                    .isEqualTo(history.get(commit).reversed());
            assertThat(names(view, QUEUE, PageRequest.Order.NEWEST))
                    .containsExactlyInAnyOrderElementsOf(history.get(commit));
        }
    }

    @Test
    void verificationFindsAMissingAndAStrayIndexRow() {
        putLive();
        Row row = Objects.requireNonNull(rows.first(Table.META, KeyIndexCodec.all()));

        change(unit -> unit.delete(Table.META, row.key()));
        assertThat(verdict().reason()).isEqualTo("a row of the key index is missing or differs");

        change(unit -> unit.put(Table.META, row.key(), row.value()));
        change(unit -> unit.put(Table.META, KeyCodec.concat(row.key(), new byte[1]), row.value()));
        assertThat(verdict().reason()).isEqualTo("the key index has a row that belongs to no key");
    }

    private void putLive() {
        LIVE.forEach(name -> commands.put(QUEUE.key(name), "v"));
    }

    /** 2,000 keys come and go. */
    private void churn(Agent agent) {
        for (int batch = 0; batch < 200; batch++) {
            String prefix = "b" + batches;
            write(agent, prefix, key -> new KeyOperation.Put(key, VALUE));
            write(agent, prefix, KeyOperation.Delete::new);
        }
    }

    private void write(Agent agent, String prefix, Function<Key, KeyOperation> operation) {
        assertThat(commands.execute(
                        transaction("t" + batches++, 10, i -> operation.apply(agent.key("task/" + prefix + "/" + i)))))
                .isInstanceOf(Reply.Committed.class);
    }

    private void assertCheapListings(StateView view, Agent agent) {
        for (PageRequest.Order order : PageRequest.Order.values()) {
            store.reset();
            assertThat(names(view, agent, order))
                    .isEqualTo(order == PageRequest.Order.FIRST_NAME ? LIVE : LIVE.reversed());
            assertThat(store.rowsRead()).as("rows read in order %s", order).isLessThan(ROWS_READ_MAX);
        }
        store.reset();
        assertThat(view.keys(agent, new PageRequest("task/", null, 1, 100)).items())
                .containsExactly(LIVE.getFirst());
        assertThat(store.rowsRead()).isLessThan(ROWS_READ_MAX);
    }

    private void assertCheapDelete(Agent agent) {
        store.reset();
        assertThat(commands.execute(transaction("all", 1, i -> new KeyOperation.DeletePrefix(agent, ""))))
                .isInstanceOfSatisfying(
                        Reply.Committed.class,
                        done -> assertThat(done.deleted()).hasSameSizeAs(LIVE));
        assertThat(store.rowsRead()).isLessThan(ROWS_READ_MAX);
        assertThat(verdict().reason()).isEmpty();
    }

    private static List<String> names(StateView view, Agent agent, PageRequest.Order order) {
        return view.scan(agent, new PageRequest("", null, PageRequest.ALL, Long.MAX_VALUE, order)).items().stream()
                .map(NamedEntry::name)
                .toList();
    }

    private void change(Consumer<WriteUnit> change) {
        try (WriteUnit unit = new WriteUnit(rows)) {
            change.accept(unit);
            rows.write(unit);
        }
    }

    private Verdict verdict() {
        try (Verification verification = state.verify(CommitTs.ZERO)) {
            Verdict verdict = null;
            while (verdict == null) {
                verdict = verification.next(1_000).verdict();
            }
            return verdict;
        }
    }
}
