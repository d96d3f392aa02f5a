package io.statehouse.statemachine.apply;

import static io.statehouse.statemachine.apply.ErasureSession.assertConsistent;
import static io.statehouse.statemachine.apply.ErasureSession.copy;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.erasure.Eraser;
import io.statehouse.statemachine.erasure.ErasureBudget;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Erasures of random scopes in random histories, compared with a copy of the store that was not erased. */
class ErasurePropertiesTest {
    private static final int LOGS = RandomSeed.cases(6);
    private static final int BATCHES = 60;

    private final Random random = RandomSeed.random(ErasurePropertiesTest.class);

    private static List<Reply> execute(StateMachine state, LoggedBatch batch) {
        return state.execute(new LogPosition(1, state.applied().index() + 1), batch);
    }

    private static void execute(StateMachine state, RandomLog log, Command command) {
        execute(state, new LoggedBatch(log.stamp(), 1, 1, List.of(command)));
    }

    private static StateMachine history(TreeStore store, RandomLog log) {
        StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
        log.batches(BATCHES / 2, 6).forEach(batch -> execute(state, batch));
        execute(state, log, new RaiseFeatureLevel(FeatureLevel.LATEST));
        log.batches(BATCHES / 2, 6).forEach(batch -> execute(state, batch));
        execute(state, log, new ExpireDue());
        return state;
    }

    @Test
    void neighborsStayAndEveryRestorePointVerifies() {
        for (int number = 0; number < LOGS; number++) {
            RandomLog log = new RandomLog(random);
            TreeStore store = new TreeStore();
            StateMachine state = history(store, log);
            StateMachine before = StateMachine.open(copy(store), RandomLog.LIMITS);
            ErasureScope scope = log.erasureScope(RandomLog.HOSTILE.getFirst(), number % 2 == 0);

            execute(state, log, new Erase(new TxnId("erase"), scope, "test", ""));

            assertThat(state.erasures().lastFinished())
                    .isEqualTo(state.progress().commitTs());
            assertConsistent(store);
            for (long at = 1; at <= before.progress().commitTs().value(); at++) {
                assertSameOutsideOf(
                        scope,
                        before.journal().record(new CommitTs(at)),
                        state.journal().record(new CommitTs(at)));
            }
            assertRewinds(store, state.progress().commitTs(), number == 0 ? 1 : 60);
        }
    }

    private static void assertSameOutsideOf(ErasureScope scope, JournalRecord before, JournalRecord after) {
        assertThat(after.chainHash()).isEqualTo(before.chainHash());
        List<KeyEvent> events = before.commit().events();
        if (events.stream().anyMatch(event -> !event.key().agent().namespace().equals(scope.namespace()))) {
            assertThat(after.commit().origin()).isEqualTo(before.commit().origin());
        }
        assertThat(after.commit().readSet())
                .isEqualTo(before.commit().readSet().stream()
                        .filter(read -> !scope.coversName(read.key())
                                || (read.version() == 0 && !after.isRewritten() && after.isLegacy()))
                        .toList());
        for (int position = 0; position < before.commit().events().size(); position++) {
            KeyEvent was = before.commit().events().get(position);
            KeyEvent is = after.commit().events().get(position);
            assertThat(is.key().isPlaceholder()).isEqualTo(scope.coversName(was.key()));
            boolean isPast = scope.targets()
                    .contains(
                            ErasureTarget.past(was.key().agent().id(), was.key().name()));
            if (scope.covers(was.key(), was.version())) {
                assertThat(after.hasCommitment(position)).isFalse();
            } else if (!isPast && !(is instanceof KeyEvent.EntryErased)) {
                assertThat(is).isEqualTo(was);
            }
        }
    }

    private static void assertRewinds(TreeStore store, CommitTs last, int stride) {
        long floor = store.all(Table.RETENTION, KeyRange.all()).stream()
                .mapToLong(row -> RetentionCodec.decode(row.value()).floor().value())
                .max()
                .orElse(0);
        for (long at = last.value(); at >= Math.max(1, floor); at -= stride) {
            TreeStore rewound = copy(store);
            Applied applied = Rewind.run(rewound, new CommitTs(at));
            assertConsistent(rewound);
            assertThat(new Erasures(rewound).lastFinished()).isEqualTo(applied.commitTs());
        }
    }

    /** A small budget makes each walk take many steps, between which the log continues. */
    @Test
    void replicasAgreeAndVerifyWhileErasuresRun() {
        for (int number = 0; number < LOGS; number++) {
            String namespace = number % 3 == 2 ? RandomParts.NAMESPACE : RandomLog.HOSTILE.getFirst();
            RandomLog log = new RandomLog(random, namespace);
            TreeStore store = new TreeStore();
            StateMachine state = history(store, log);
            TreeStore restarted = copy(store);
            for (int index = 0; index < 40; index++) {
                LoggedBatch batch = log.batch(4);
                ErasureScope scope = index == 30
                        ? new ErasureScope(namespace, List.of(ErasureTarget.namespace()), true)
                        : log.erasureScope(namespace, random.nextBoolean());
                Erase erase = index % 10 == 0 ? new Erase(new TxnId("erase-" + index), scope, "test", "") : null;
                int work = 1 + random.nextInt(30);
                StateMachine cold = StateMachine.open(restarted, RandomLog.LIMITS);

                assertThat(smallStep(cold, batch, erase, work)).isEqualTo(smallStep(state, batch, erase, work));

                if (index % 4 == 0) {
                    assertConsistent(store);
                }
            }
            assertThat(StoreDump.of(restarted)).isEqualTo(StoreDump.of(store));
            while (state.erasures().isAnyRunning()) {
                execute(state, log, new RetainDue());
            }
            assertConsistent(store);
        }
    }

    private static List<Reply> smallStep(StateMachine state, LoggedBatch batch, @Nullable Erase erase, int work) {
        return state.apply(new LogPosition(1, state.applied().index() + 1), batch.stamp(), commit -> {}, execution -> {
            Eraser eraser = execution.eraser(new ErasureBudget(Allowance.of(work), Allowance.unlimited()));
            if (erase == null) {
                eraser.tick();
            } else {
                eraser.begin(erase);
            }
            return execution.execute(batch.commands().stream()
                    .filter(command -> !(command instanceof RetainDue) || work % 3 == 0)
                    .toList());
        });
    }
}
