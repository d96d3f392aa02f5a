package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.StoreFailedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class CompactorTest {
    private static final int MIB = 1 << 20;
    private static final int LARGE_ROWS = 6;
    private static final byte[] SMALL = {1, 2, 3};

    @TempDir
    Path directory;

    private final List<StoreFailedException> failures = new CopyOnWriteArrayList<>();
    private volatile LongSupplier freeBytes = () -> Long.MAX_VALUE / 2;
    private RocksStore store;

    @BeforeEach
    void open() {
        store = RocksStore.open(directory, failures::add, () -> freeBytes.getAsLong());
    }

    @AfterEach
    void close() {
        store.close();
        assertThat(failures).isEmpty();
    }

    @Test
    void filesOfAnAppendOnlyTableAreMergedAfterReopening() {
        int flushes = 24;
        for (int i = 0; i < flushes; i++) {
            int row = i;
            write(unit -> unit.put(Table.JOURNAL, key(row), SMALL));
            store.flush();
            // RocksDB moves eight files down unchanged, but merges level 0 itself if ten accumulate before it does.
            while (store.statistics().levelZeroFiles() >= 8) {
                Thread.onSpinWait();
            }
        }
        reopen();
        assertThat(store.statistics().files()).isEqualTo(flushes);

        store.compactor().runRound();

        assertThat(store.statistics().files() - store.statistics().levelZeroFiles())
                .isEqualTo(1);
        assertThat(store.all(Table.JOURNAL, KeyRange.all())).hasSize(flushes);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOURNAL", "VERSIONS", "READERS"})
    void spaceOfAFewLargeRowsAmongManySmallOnesIsReclaimedWithoutFurtherWrites(Table table) {
        write(unit -> IntStream.range(100, 20_000).forEach(row -> unit.put(table, key(row), SMALL)));
        putLargeRows(table);
        eraseLargeRows(table);

        runRounds();

        assertThat(store.statistics().fileBytes()).isLessThan(MIB);
        assertThat(store.get(table, key(100))).isEqualTo(SMALL);
    }

    /** The table ends up empty, which RocksDB may report to listeners as an aborted file. */
    @ParameterizedTest
    @EnumSource(names = {"JOURNAL", "VERSIONS", "READERS"})
    void garbageFromBeforeARestartIsReclaimed(Table table) {
        putLargeRows(table);
        eraseLargeRows(table);
        reopen();

        runRounds();

        assertThat(store.statistics().fileBytes()).isLessThan(MIB);
    }

    @Test
    void manyTombstonesInAScannedTableAreCompactedAway() {
        write(unit -> IntStream.range(0, 5_000).forEach(row -> unit.put(Table.META, key(row), SMALL)));
        store.flush();
        write(unit -> IntStream.range(0, 5_000).forEach(row -> unit.delete(Table.META, key(row))));

        runRounds();

        assertThat(store.statistics().files()).isZero();
    }

    @Test
    void aLittleGarbageCausesNoCompaction() {
        putLargeRows(Table.VERSIONS);
        runRounds();
        write(unit -> unit.delete(Table.VERSIONS, key(0)));
        store.flush();

        runRounds();

        assertThat(store.statistics().files()).isEqualTo(2);
    }

    @Test
    void reclaimingWaitsUntilTheDiskHasRoom() {
        putLargeRows(Table.VERSIONS);
        eraseLargeRows(Table.VERSIONS);
        freeBytes = () -> Compactor.FREE_BYTES_MIN - 1;
        runRounds();
        assertThat(store.statistics().fileBytes()).isGreaterThan(LARGE_ROWS * MIB);
        assertThat(store.statistics().compactionRoomBytes()).isGreaterThan(LARGE_ROWS * MIB);

        freeBytes = () -> Compactor.FREE_BYTES_MIN + MIB;
        runRounds();

        assertThat(store.statistics().fileBytes()).isLessThan(MIB);
    }

    @Test
    void aCompactionThatWouldFillTheDiskIsCanceledAndRetriedWhenThereIsMoreRoom() {
        putLargeRows(Table.VERSIONS);
        eraseLargeRows(Table.VERSIONS);
        // The disk looks full from RocksDB's threads, first when the compaction has flushed the deletes.
        Thread caller = Thread.currentThread();
        AtomicInteger checks = new AtomicInteger();
        freeBytes =
                () -> Thread.currentThread().equals(caller) ? 2 * Compactor.FREE_BYTES_MIN : checks.incrementAndGet();

        runRounds();

        assertThat(checks).hasPositiveValue();
        assertThat(store.statistics().fileBytes()).isGreaterThan(LARGE_ROWS * MIB);
        store.requireHealthy();

        freeBytes = () -> 3 * Compactor.FREE_BYTES_MIN;
        runRounds();
        assertThat(store.statistics().fileBytes()).isLessThan(MIB);
    }

    @Test
    void reclaimingWaitsForOpenSnapshots() {
        putLargeRows(Table.JOURNAL);
        try (Snapshot reader = store.snapshot()) {
            eraseLargeRows(Table.JOURNAL);
            runRounds();
            assertThat(reader.get(Table.JOURNAL, key(0))).hasSize(MIB);
        }

        runRounds();

        assertThat(store.statistics().fileBytes()).isLessThan(MIB);
    }

    /** Without a write-ahead log, flushing one table alone would leave the log position behind its rows after a crash. */
    @Test
    void theFlushBeforeACompactionCoversAllTables() {
        putLargeRows(Table.VERSIONS);
        eraseLargeRows(Table.VERSIONS);
        write(unit -> unit.put(Table.META, key(0), SMALL));
        runRounds();

        Crash.of(store);
        open();

        assertThat(store.get(Table.VERSIONS, key(0))).isNull();
        assertThat(store.get(Table.META, key(0))).isEqualTo(SMALL);
    }

    @Test
    void closingEndsTheRounds() {
        putLargeRows(Table.VERSIONS);
        eraseLargeRows(Table.VERSIONS);
        var rounds = CompletableFuture.runAsync(() -> {
            while (store.compactor().runRound()) {
                Thread.onSpinWait();
            }
        });

        store.close();

        rounds.join();
        assertThat(store.compactor().runRound()).isFalse();
    }

    private void putLargeRows(Table table) {
        Random random = new Random(1);
        write(unit -> {
            for (int row = 0; row < LARGE_ROWS; row++) {
                byte[] incompressible = new byte[MIB];
                random.nextBytes(incompressible);
                unit.put(table, key(row), incompressible);
            }
        });
        store.flush();
    }

    /** Retention overwrites journal rows and deletes the rows of other tables. */
    private void eraseLargeRows(Table table) {
        write(unit -> {
            for (int row = 0; row < LARGE_ROWS; row++) {
                if (table == Table.JOURNAL) {
                    unit.put(table, key(row), SMALL);
                } else {
                    unit.delete(table, key(row));
                }
            }
        });
    }

    /** The second round sees that deletes have stopped. */
    private void runRounds() {
        store.compactor().runRound();
        store.compactor().runRound();
    }

    private void reopen() {
        store.close();
        open();
    }

    private void write(Consumer<WriteUnit> rows) {
        try (WriteUnit unit = new WriteUnit(store)) {
            rows.accept(unit);
            store.write(unit);
        }
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
