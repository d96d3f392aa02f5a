package io.statehouse.statemachine.rebuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.RandomLog;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResetLogTime;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.command.StorePart;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class RewindTest {
    private static final int BATCHES = 400;
    private static final int POINTS = 12;
    private static final int BATCHES_AFTERWARDS = 60;

    private final Random random = RandomSeed.random(RewindTest.class);
    private final RandomLog log = new RandomLog(random);
    private final List<LoggedBatch> batches = new ArrayList<>();
    private final List<Applied> progress = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void everyPointIsTheStoreThatHadNotGoneFurther() {
        TreeStore end = run();
        List<LoggedBatch> next = Stream.generate(() -> withoutRetention(3))
                .limit(BATCHES_AFTERWARDS)
                .toList();
        for (int point = 0; point < POINTS; point++) {
            int last = lastBatchOfSomePoint();
            TreeStore then = new TreeStore();
            StateMachine thenState = executed(then, batches.subList(0, last + 1));
            CommitTs at = progress.get(last).commitTs();
            TreeStore rewound = copy(end);

            Applied applied = Rewind.run(rewound, at);

            assertThat(applied.commitTs()).isEqualTo(at);
            assertThat(applied.wallMillis()).isEqualTo(thenState.progress().wallMillis());
            assertThat(applied.logWallMillis()).isEqualTo(thenState.progress().logWallMillis());
            assertThat(applied.digest()).isEqualTo(thenState.progress().digest());
            assertThat(applied.chainHash()).isEqualTo(thenState.progress().chainHash());
            assertThat(factsOf(rewound)).isEqualTo(factsOf(then));
            assertThat(rowsOf(Table.LEDGER, then)).containsAllEntriesOf(rowsOf(Table.LEDGER, rewound));
            try (StateMachine state = StateMachine.open(rewound, RandomLog.LIMITS)) {
                assertThat(verdict(state).isIntact()).isTrue();
                goOnAlike(state, thenState, next);
            }
        }
    }

    @Test
    void aStoreOnADiskIsTakenBackTooAndKeepsItWhenItIsOpenedAgain() {
        TreeStore end = run();
        int last = lastBatchOfSomePoint();
        CommitTs at = progress.get(last).commitTs();
        Path path = directory.resolve("database");
        try (RocksStore disk = RocksStore.open(path)) {
            Rebuild.run(end, disk);
            Rewind.run(disk, at);
        }

        TreeStore then = new TreeStore();
        executed(then, batches.subList(0, last + 1));
        try (RocksStore disk = RocksStore.openReadOnly(path)) {
            assertThat(factsOf(disk)).isEqualTo(factsOf(then));
        }
    }

    @Test
    void aPointThatHasNotHappenedIsRefusedAndNothingIsTakenBack() {
        TreeStore end = run();
        SortedMap<String, String> before = StoreDump.of(end);
        CommitTs beyond = progress.get(BATCHES - 1).commitTs().next();

        assertThatThrownBy(() -> Rewind.run(end, beyond)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Rewind.run(end, CommitTs.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThat(StoreDump.of(end)).isEqualTo(before);
    }

    @Test
    void refusalsHaveNoGapWhenLogTimeWasSetBackBetweenThem() {
        long start = 1_800_000_000_000L;
        long year = Duration.ofDays(365).toMillis();
        TreeStore store = new TreeStore();
        StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
        execute(state, start + year, IntStream.range(0, 40).mapToObj(id -> resolve("ahead" + id)));
        execute(state, start, Stream.of(new ResetLogTime(), resolve("before"), put("t1"), resolve("after")));

        Applied applied = Rewind.run(store, state.progress().commitTs());

        assertThat(rowsOf(Table.REFUSALS, store)).isEmpty();
        assertThat(applied.ledgerSweep().refusals())
                .isEqualTo(applied.ledgerSweep().refusalsSwept());
        StateMachine rewound = StateMachine.open(store, RandomLog.LIMITS);
        assertThat(execute(rewound, start + 1, Stream.of(put("before")))).hasOnlyElementsOfType(Reply.Committed.class);
        execute(rewound, start + 1, IntStream.range(0, 40).mapToObj(id -> resolve("again" + id)));
        execute(rewound, start + year, IntStream.range(0, 40).mapToObj(id -> put("later" + id)));
        assertThat(rowsOf(Table.REFUSALS, store)).isEmpty();
    }

    private static List<Reply> execute(StateMachine state, long wallMillis, Stream<Command> commands) {
        LogPosition next = new LogPosition(1, state.applied().index() + 1);
        return state.execute(next, new LoggedBatch(new Stamp(wallMillis, new byte[16]), 1, 1, commands.toList()));
    }

    private static Command resolve(String id) {
        return new ResolveTransaction(new TxnId(id));
    }

    private static Command put(String id) {
        JsonBytes value = JsonBytes.ofTrusted(new byte[] {'1'});
        KeyOperation put = new KeyOperation.Put(new Agent("default", "ada").key("key"), value);
        return new CommitTransaction(new TxnId(id), List.of(put), List.of(), List.of(), CommitOrigin.NONE);
    }

    private TreeStore run() {
        TreeStore store = new TreeStore();
        StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
        for (int index = 0; index < BATCHES; index++) {
            batches.add(withoutRetention(1));
            state.execute(new LogPosition(1, index), batches.get(index));
            progress.add(state.progress());
        }
        return store;
    }

    /** What retention has let go of the store that went further, it has not of the one that did not. */
    private LoggedBatch withoutRetention(int commands) {
        while (true) {
            LoggedBatch batch = log.batch(commands);
            List<Command> kept = batch.commands().stream()
                    .filter(command -> !isKeptWhateverThePoint(command))
                    .toList();
            if (!kept.isEmpty()) {
                return new LoggedBatch(batch.stamp(), batch.proposerId(), batch.batchId(), kept);
            }
        }
    }

    @Test
    void whatRetentionHasLetGoCannotBeHadAndTheRestIsSound() {
        TreeStore end = new TreeStore();
        StateMachine state = StateMachine.open(end, RandomLog.LIMITS);
        for (int index = 0; index < BATCHES; index++) {
            state.execute(new LogPosition(1, index), log.batch(3));
        }
        CommitTs floor = highestFloor(end);
        CommitTs last = state.progress().commitTs();
        for (long at = Math.max(1, floor.value() - 2); at <= last.value(); at += 1 + random.nextInt(40)) {
            CommitTs to = new CommitTs(at);
            TreeStore rewound = copy(end);
            if (to.value() < floor.value()) {
                assertThatThrownBy(() -> Rewind.run(rewound, to))
                        .hasMessageContaining("retains history only since commit");
                assertThat(StoreDump.of(rewound)).isEqualTo(StoreDump.of(end));
                continue;
            }
            Rewind.run(rewound, to);
            try (StateMachine then = StateMachine.open(rewound, RandomLog.LIMITS)) {
                assertThat(verdict(then).isIntact()).isTrue();
                for (int index = 0; index < BATCHES_AFTERWARDS; index++) {
                    then.execute(new LogPosition(2, BATCHES + index), log.batch(3));
                }
                assertThat(verdict(then).isIntact()).isTrue();
            }
        }
    }

    private static CommitTs highestFloor(TreeStore store) {
        CommitTs highest = CommitTs.ZERO;
        try (Cursor cursor = store.ascending(Table.RETENTION, KeyRange.all())) {
            while (cursor.advance()) {
                CommitTs floor = RetentionCodec.decode(cursor.value()).floor();
                highest = floor.isAfter(highest) ? floor : highest;
            }
        }
        return highest;
    }

    private static StateMachine executed(TreeStore store, List<LoggedBatch> first) {
        StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
        for (int index = 0; index < first.size(); index++) {
            state.execute(new LogPosition(1, index), first.get(index));
        }
        return state;
    }

    /** One that committed, and after which time went on: replies of one instant cannot be told apart. */
    private int lastBatchOfSomePoint() {
        while (true) {
            int index = 1 + random.nextInt(BATCHES - 2);
            Applied here = progress.get(index);
            boolean hasCommitted =
                    here.commitTs().isAfter(progress.get(index - 1).commitTs());
            if (hasCommitted && progress.get(index + 1).logWallMillis() > here.logWallMillis()) {
                return index;
            }
        }
    }

    private static TreeStore copy(TreeStore store) {
        TreeStore copy = new TreeStore();
        try (WriteUnit unit = new WriteUnit(copy)) {
            for (Table table : Table.values()) {
                try (Cursor cursor = store.ascending(table, KeyRange.all())) {
                    while (cursor.advance()) {
                        unit.put(table, cursor.key(), cursor.value());
                    }
                }
            }
            copy.write(unit);
        }
        return copy;
    }

    /** Kept replies are forgotten in between; deadlines of values that were overwritten are passed over either way. */
    private static Map<String, String> factsOf(io.statehouse.statemachine.storage.Store store) {
        return StoreDump.of(store).entrySet().stream()
                .filter(row -> !row.getKey().startsWith(Table.LEDGER + " "))
                .filter(row -> !row.getKey().startsWith(Table.REFUSALS + " "))
                .filter(row -> !row.getKey().startsWith(Table.DEADLINES + " "))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, two) -> one, TreeMap::new));
    }

    private static Map<String, String> rowsOf(Table table, TreeStore store) {
        return StoreDump.of(store).entrySet().stream()
                .filter(row -> row.getKey().startsWith(table + " "))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Verification.Verdict verdict(StateMachine state) {
        try (Verification verification = state.verify(CommitTs.ZERO)) {
            while (true) {
                Verification.Verdict verdict = verification.next(1_000).verdict();
                if (verdict != null) {
                    return verdict;
                }
            }
        }
    }

    private static void goOnAlike(StateMachine rewound, StateMachine then, List<LoggedBatch> next) {
        long index = BATCHES;
        // The level in force never falls, so the store that was taken back has that of its end.
        // Log time must not advance first, or the two would commit an expiry at different levels.
        var raise =
                new LoggedBatch(new Stamp(0, new byte[16]), 0, 0, List.of(new RaiseFeatureLevel(FeatureLevel.LATEST)));
        for (LoggedBatch batch : Stream.concat(Stream.of(raise), next.stream()).toList()) {
            LogPosition position = new LogPosition(2, index++);
            assertThat(rewound.execute(position, batch)).isEqualTo(then.execute(position, batch));
        }
        assertThat(rewound.digest()).isEqualTo(then.digest());
        assertThat(rewound.chainHash()).isEqualTo(then.chainHash());
    }

    /** Policies and tokens stay as they are when a store is taken back, and the numbers of timelines are not given again. */
    private static boolean isKeptWhateverThePoint(Command command) {
        return command instanceof SettingCommand || command instanceof StorePart;
    }
}
