package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.RandomSeed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
    private static final byte[] KEY = {1};
    private static final Map<Table, List<KeyRange>> TABLES =
            Map.of(Table.VERSIONS, List.of(KeyRange.all()), Table.JOURNAL, List.of(KeyRange.ofPrefix(KEY)));

    @TempDir
    private Path directory;

    private static void write(RocksStore store, int value) {
        try (var unit = new WriteUnit(store)) {
            TABLES.keySet().forEach(table -> unit.put(table, KEY, new byte[] {(byte) value}));
            store.write(unit);
        }
        store.flush();
    }

    @Test
    void anOpenIteratorKeepsReplacedFilesOnDisk() {
        try (var store = RocksStore.open(directory)) {
            write(store, 1);
            Scrub scrub;
            try (Cursor cursor = store.ascending(Table.JOURNAL, KeyRange.all())) {
                assertThat(cursor.advance()).isTrue();
                write(store, 2);
                scrub = store.scrub(TABLES);

                assertThat(scrub.compact()).isTrue();
                assertThat(scrub.hasObsoleteFiles()).isTrue();
            }

            assertThat(scrub.hasObsoleteFiles()).isFalse();
            assertThat(store.get(Table.JOURNAL, KEY)).containsExactly(2);
        }
    }

    @Test
    void onlyFilesWithKeysInTheRangesAreRewritten() throws IOException {
        Random random = RandomSeed.random(ScrubTest.class);
        List<byte[]> values = new ArrayList<>();
        try (var store = RocksStore.open(directory)) {
            // One file of the last level for each ten rows.
            for (int row = 0; row < 40; row++) {
                values.add(new byte[1_000]);
                random.nextBytes(values.getLast());
                put(store, row, values.getLast());
                if (row % 10 == 9) {
                    scrub(store, rows(row - 9, row));
                }
            }
            Set<Path> spared = filesWith(values.get(25));
            assertThat(spared).hasSize(1).doesNotContainAnyElementsOf(filesWith(values.get(3)));
            List.of(3, 7, 12).forEach(row -> put(store, row, KEY));

            scrub(store, rows(12, 12), rows(3, 3), rows(7, 8), rows(7, 7));

            for (int row = 0; row < values.size(); row++) {
                assertThat(filesWith(values.get(row))).hasSize(row == 3 || row == 7 || row == 12 ? 0 : 1);
            }
            assertThat(filesWith(values.get(25))).isEqualTo(spared);
        }
    }

    @Test
    void aFileThatSpansARangeWithoutAKeyInItDoesNotStallTheScrub() {
        try (var store = RocksStore.open(directory)) {
            put(store, 5, KEY);
            scrub(store, rows(5, 5));
            // As when retention rewrites an old commit while new ones arrive.
            put(store, 1, KEY);
            put(store, 9, KEY);
            store.flush();

            Scrub scrub = store.scrub(Map.of(Table.JOURNAL, List.of(rows(5, 5))));

            assertThat(scrub.compact()).isTrue();
        }
    }

    private static void put(RocksStore store, int row, byte[] value) {
        try (var unit = new WriteUnit(store)) {
            unit.put(Table.JOURNAL, new byte[] {(byte) row}, value);
            store.write(unit);
        }
    }

    private static KeyRange rows(int first, int last) {
        return KeyRange.between(new byte[] {(byte) first}, new byte[] {(byte) (last + 1)});
    }

    private static void scrub(RocksStore store, KeyRange... ranges) {
        store.flush();
        Scrub scrub = store.scrub(Map.of(Table.JOURNAL, List.of(ranges)));
        assertThat(scrub.compact()).isTrue();
        assertThat(scrub.hasObsoleteFiles()).isFalse();
    }

    /** Random bytes are stored uncompressed. */
    private Set<Path> filesWith(byte[] value) throws IOException {
        String wanted = new String(value, 400, 32, StandardCharsets.ISO_8859_1);
        Set<Path> found = new HashSet<>();
        try (var files = Files.newDirectoryStream(directory, "*.sst")) {
            for (Path file : files) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(wanted)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    @Test
    void onlySnapshotsFromBeforeTheScrubDelayTheCompaction() {
        try (var store = RocksStore.open(directory)) {
            Snapshot earlier = store.snapshot();
            Scrub scrub = store.scrub(TABLES);
            Snapshot later = store.snapshot();

            assertThat(scrub.hasEarlierReaders()).isTrue();
            earlier.close();
            assertThat(scrub.hasEarlierReaders()).isFalse();
            assertThat(scrub.hasReaders()).isTrue();
            later.close();
        }
    }

    @Test
    void aNearlyFullDiskHasNoRoomAndAClosedStoreEndsTheScrub() {
        var free = new AtomicLong(Compactor.FREE_BYTES_MIN);
        Scrub scrub;
        try (var store = RocksStore.open(directory, failure -> {}, free::get)) {
            write(store, 1);
            scrub = store.scrub(TABLES);

            assertThat(scrub.hasRoom()).isFalse();
            free.addAndGet(1 << 20);
            assertThat(scrub.hasRoom()).isTrue();
        }

        assertThat(scrub.isAbandoned()).isTrue();
        assertThat(scrub.compact()).isFalse();
    }
}
