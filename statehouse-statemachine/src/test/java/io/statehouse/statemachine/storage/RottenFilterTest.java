package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.RandomSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/**
 * The one kind of rot that may go without being named: that of a filter whose file is merged before anyone verifies it.
 *
 * <p>A merge reads the rows, not the filter, and writes a new one. Until then a filter that cannot be read is as good as none:
 * every row is looked for in the file itself.
 */
@Tag("cluster")
class RottenFilterTest {
    private static final Table FILTERED = Table.LEDGER;
    private static final byte ROWS = 8;
    private static final byte[] VALUE = {1, 2, 3};

    /** Below the size of the smallest part of a file, so that each part is hit. */
    private static final int STRIDE = 16;

    /** The filter and its index end in a checksum each, with the kind of compression, that their sizes leave out. */
    private static final int CHECKSUMS_BYTES = 2 * 5;

    @TempDir
    Path root;

    /** Where the filters of a file lie: behind its rows. */
    private record Filters(long from, long to) {
        boolean hold(int at) {
            return from <= at && at < to;
        }
    }

    @Test
    void aMergeRemovesRotInFiltersOnlyAndNoRowWithIt() throws IOException, RocksDBException {
        Path sound = root.resolve("sound");
        writeRows(sound);
        Path file = onlyTableFile(sound);
        Filters filters = filters(sound);
        byte[] bytes = Files.readAllBytes(file);

        List<Integer> unnamed = new ArrayList<>();
        for (int at = RandomSeed.random(RottenFilterTest.class).nextInt(STRIDE); at < bytes.length; at += STRIDE) {
            Path copy = copy(sound, root.resolve("flip-" + at));
            byte[] flipped = bytes.clone();
            flipped[at] ^= 1;
            Files.write(copy.resolve(file.getFileName()), flipped);
            if (!isNamedByMergeOrVerification(copy)) {
                unnamed.add(at);
            }
        }

        assertThat(unnamed).isNotEmpty().allMatch(filters::hold);
    }

    private static boolean isNamedByMergeOrVerification(Path directory) {
        try {
            inDatabase(directory, (database, table) -> {
                requireAllRows(database, table);
                merge(database, table);
                requireAllRows(database, table);
                database.verifyChecksum();
                return table;
            });
            return false;
        } catch (RocksDBException e) {
            return true;
        }
    }

    private static void requireAllRows(RocksDB database, ColumnFamilyHandle table) throws RocksDBException {
        for (byte row = 0; row < ROWS; row++) {
            assertThat(database.get(table, new byte[] {row})).isEqualTo(VALUE);
        }
    }

    private static void merge(RocksDB database, ColumnFamilyHandle table) throws RocksDBException {
        try (CompactRangeOptions everything = new CompactRangeOptions()
                .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce)) {
            database.compactRange(table, null, null, everything);
        }
    }

    private static Filters filters(Path directory) throws RocksDBException {
        return inDatabase(directory, (database, table) -> {
            TableProperties file =
                    database.getPropertiesOfAllTables(table).values().iterator().next();
            return new Filters(file.getDataSize(), file.getDataSize() + file.getFilterSize() + CHECKSUMS_BYTES);
        });
    }

    private interface Question<T> {
        T ask(RocksDB database, ColumnFamilyHandle table) throws RocksDBException;
    }

    private static <T> T inDatabase(Path directory, Question<T> question) throws RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksSettings settings = new RocksSettings(failure -> {});
                RocksDB database =
                        RocksDB.open(settings.database(), directory.toString(), settings.tables(), handles)) {
            // The first is the default one, which is none of ours.
            T answer = question.ask(
                    database, handles.get(1 + List.of(Table.values()).indexOf(FILTERED)));
            handles.forEach(ColumnFamilyHandle::close);
            return answer;
        }
    }

    private static void writeRows(Path directory) {
        try (RocksStore store = RocksStore.open(directory);
                WriteUnit unit = new WriteUnit(store)) {
            for (byte row = 0; row < ROWS; row++) {
                unit.put(FILTERED, new byte[] {row}, VALUE);
            }
            store.write(unit);
        }
    }

    private static Path onlyTableFile(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> tables =
                    files.filter(file -> file.toString().endsWith(".sst")).toList();
            assertThat(tables).hasSize(1);
            return tables.getFirst();
        }
    }

    private static Path copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
        return to;
    }
}
