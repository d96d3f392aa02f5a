package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
    private static final byte[] KEY = {1};
    private static final Map<Table, byte[]> TABLES = Map.of(Table.VERSIONS, new byte[0], Table.JOURNAL, KEY);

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
