package io.statehouse.statemachine.apply;

import static io.statehouse.statemachine.apply.CoreCommands.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.storage.ForwardingStore;
import io.statehouse.statemachine.storage.MeteredStore;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short commands that refer to large earlier commits do not make a log entry read or hold all of them. */
@Tag("cluster")
class BoundedReadsTest {
    private static final long MIB = 1 << 20;
    private static final int COMMITS = 20;
    private static final Agent OTHER = new Agent("ns", "other");
    private static final JsonBytes SMALL = CoreCommands.json("x");

    /** Ten make a commit of 4 MB. */
    private static final JsonBytes DOCUMENT = CoreCommands.json("x".repeat(400_000));

    private final List<Boolean> largeWrites = new ArrayList<>();
    private final MeteredStore store = new MeteredStore(new ForwardingStore(new TreeStore()) {
        @Override
        public void write(WriteUnit unit) {
            largeWrites.add(state != null && state.isWritingLargeEntry());
            super.write(unit);
        }
    });
    private final StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    private final CoreCommands commands = new CoreCommands(state);

    @Test
    void losersOfOneRaceShareOneReadOfTheWinningCommit() {
        load(FeatureLevel.LATEST, 1);

        List<Reply> replies = commands.executeTogether(list(500, n -> guarded("loser-" + n, agent(0))));

        assertThat(replies).containsOnly(conflictWith(0));
        assertThat(store.bytesRead()).isLessThan(5 * MIB);
    }

    @Test
    void conflictsWithManyLargeCommitsAreReportedOverSeveralEntries() {
        load(FeatureLevel.LATEST, COMMITS);
        List<Command> entry = list(COMMITS, n -> guarded("loser-" + n, agent(n)));
        entry.add(guarded("invalid", new Agent(new TimelineId(7), "ns", "other")));
        entry.add(guarded("winner", new Agent("ns", "unchanged")));

        List<Reply> replies = executeUntilDecided(entry, 3, 37 * MIB);

        assertThat(replies.removeLast()).isInstanceOf(Reply.Committed.class);
        assertThat(replies.removeLast()).isInstanceOf(Reply.Invalid.class);
        assertThat(replies).isEqualTo(list(COMMITS, BoundedReadsTest::conflictWith));
    }

    @Test
    void lateRetriesOfLargeCommitsAreAnsweredOverSeveralEntries() {
        List<Reply> first = load(FeatureLevel.LATEST, COMMITS);
        commands.now += 2 * Limits.DEFAULT.txnIdRetention().toMillis();
        for (int n = 0; n < COMMITS; n++) {
            // Sweeps the expired replies, which also reads their commits.
            commands.execute(new RetainDue());
        }

        List<Reply> replies =
                executeUntilDecided(list(COMMITS, n -> new ResolveTransaction(new TxnId(timedId(n)))), 3, 37 * MIB);

        assertThat(replies).isEqualTo(list(COMMITS, n -> ((Reply.Committed) first.get(n)).again()));
    }

    @Test
    void retriesOfALargePrefixDeleteHoldFewRepliesAndDoNotDelayNewCommits() {
        Command delete = deleteOfManyKeys(FeatureLevel.LATEST);
        List<Command> entry = new ArrayList<>(Collections.nCopies(1_000, delete));
        entry.add(transaction("new", 1, i -> new KeyOperation.Put(OTHER.key("k"), SMALL)));

        List<Reply> replies = commands.executeTogether(entry);

        assertThat(replies.getLast()).isInstanceOf(Reply.Committed.class);
        assertThat(replies.stream().filter(BoundedReadsTest::isPostponed).count())
                .isEqualTo(1_000 - 13);
        assertThat(store.bytesRead()).isLessThan(4 * MIB);
        assertThat(((Reply.Committed) commands.execute(delete)).deleted()).hasSize(10_000);
    }

    @Test
    void entriesOfEarlierLevelsAreNeverPostponed() {
        load(FeatureLevel.BOUNDED_STEPS, COMMITS);
        List<Command> entry = list(COMMITS, n -> guarded("loser-" + n, agent(n)));
        entry.addAll(Collections.nCopies(20, deleteOfManyKeys(FeatureLevel.BOUNDED_STEPS)));

        assertThat(commands.executeTogether(entry)).noneMatch(BoundedReadsTest::isPostponed);
    }

    @Test
    void erasureOfOneKeyDoesNotReadAllItsValuesInEachStep() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        for (int n = 0; n < 35; n++) {
            commands.execute(transaction("t" + n, 10, i -> new KeyOperation.Put(agent(0).key("k"), DOCUMENT)));
        }

        eraseInSteps(ErasureTarget.key(agent(0).id(), "k"), 80 * MIB);

        assertThat(ErasureSession.tablesWith(store, "xxxxxxxx")).isEmpty();
    }

    @Test
    void erasureOfOldCommitsIsChargedForTheirLargePredecessors() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.BOUNDED_STEPS));
        for (int n = 0; n < COMMITS; n++) {
            commands.execute(large(n));
            commands.put(OTHER.key("k" + n), "secret");
        }
        commands.execute(new RaiseFeatureLevel(FeatureLevel.LATEST));

        eraseInSteps(ErasureTarget.agent(OTHER.id()), 13 * MIB);

        assertThat(ErasureSession.tablesWith(store, "secret")).isEmpty();
        assertThat(ErasureSession.verify(store).isIntact()).isTrue();
    }

    @Test
    void erasureOfAVeryLargeCommitAnnouncesItsLongWrite() {
        commands.execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        commands.execute(transaction("bulk", 20_000, i -> new KeyOperation.Put(OTHER.key("k" + i), SMALL))
                .inBulk());
        largeWrites.clear();

        commands.execute(erase(ErasureTarget.namespace()));
        commands.execute(new RetainDue());

        assertThat(largeWrites).containsExactly(true, false);
    }

    /** Repeats the postponed commands in further entries, and returns the final replies in the original order. */
    private List<Reply> executeUntilDecided(List<Command> all, int entries, long bytesMax) {
        List<Reply> replies = new ArrayList<>(Collections.nCopies(all.size(), null));
        List<Command> open = all;
        for (int entry = 0; entry < entries; entry++) {
            store.reset();
            List<Reply> now = commands.executeTogether(open);
            assertThat(store.bytesRead()).isBetween(MIB, bytesMax);
            for (int index = 0; index < open.size(); index++) {
                replies.set(all.indexOf(open.get(index)), now.get(index));
            }
            open = all.stream()
                    .filter(command -> isPostponed(replies.get(all.indexOf(command))))
                    .toList();
        }
        assertThat(open).isEmpty();
        return replies;
    }

    private void eraseInSteps(ErasureTarget target, long bytesMax) {
        Command step = erase(target);
        for (int steps = 0; steps == 0 || state.erasures().isAnyRunning(); steps++) {
            assertThat(steps).isLessThan(100);
            store.reset();
            commands.execute(step);
            assertThat(store.bytesRead()).isLessThan(bytesMax);
            step = new RetainDue();
        }
    }

    private static Erase erase(ErasureTarget target) {
        return new Erase(new TxnId("erase"), new ErasureScope("ns", List.of(target), false), "test", "");
    }

    private List<Reply> load(int featureLevel, int commits) {
        commands.execute(new RaiseFeatureLevel(featureLevel));
        List<Reply> replies = list(commits, n -> commands.execute(large(n)));
        store.reset();
        return replies;
    }

    private Command deleteOfManyKeys(int featureLevel) {
        commands.execute(new RaiseFeatureLevel(featureLevel));
        for (int batch = 0; batch < 10; batch++) {
            String prefix = batch + "/";
            commands.execute(transaction(prefix, 1_000, i -> new KeyOperation.Put(OTHER.key(prefix + i), SMALL)));
        }
        Command delete = transaction("delete", 1, i -> new KeyOperation.DeletePrefix(OTHER, ""));
        assertThat(commands.execute(delete)).isInstanceOf(Reply.Committed.class);
        store.reset();
        return delete;
    }

    private static CommitTransaction large(int n) {
        return transaction(timedId(n), 10, i -> new KeyOperation.Put(agent(n).key("k" + i), DOCUMENT));
    }

    private static CommitTransaction guarded(String id, Agent unchanged) {
        return new CommitTransaction(
                new TxnId(id),
                List.of(new KeyOperation.Put(OTHER.key("k"), SMALL)),
                List.of(new CommitCondition.AgentUnchangedSince(unchanged, CommitTs.ZERO)),
                List.of(),
                CommitOrigin.NONE);
    }

    private static Reply conflictWith(int n) {
        return new Reply.Conflict(agent(n).key("k0"), 0, 1, new CommitTs(n + 1));
    }

    private static boolean isPostponed(Reply reply) {
        return reply instanceof Reply.LimitExceeded limit && limit.limit().equals(Limits.ENTRY_READS);
    }

    private static Agent agent(int n) {
        return new Agent("ns", "agent-" + n);
    }

    /** Returns a version 7 UUID from the start of the test. */
    private static String timedId(int n) {
        return String.format(
                Locale.ROOT, "%08x-%04x-7000-8000-%012x", CoreCommands.START >> 16, CoreCommands.START & 0xffff, n);
    }

    private static <T> List<T> list(int count, IntFunction<T> item) {
        return new ArrayList<>(IntStream.range(0, count).mapToObj(item).toList());
    }
}
