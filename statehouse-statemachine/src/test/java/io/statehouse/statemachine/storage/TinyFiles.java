package io.statehouse.statemachine.storage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Gives a closed database the tiny files of many days of flushes, in a single compaction. */
public final class TinyFiles {
    private TinyFiles() {}

    /** Rewrites leveled tables with two rows per file. */
    public static void split(Path database, Table... tables) {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksSettings settings = new RocksSettings(failure -> {});
                CompactRangeOptions everything = new CompactRangeOptions()
                        .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)) {
            List<Integer> chosen = Stream.of(tables)
                    // The default column family comes first.
                    .map(table -> List.of(Table.values()).indexOf(table) + 1)
                    .toList();
            for (int index : chosen) {
                settings.tables()
                        .get(index)
                        .getOptions()
                        .setTableFormatConfig(new BlockBasedTableConfig().setBlockSize(1))
                        .setTargetFileSizeBase(1)
                        .setMaxCompactionBytes(1L << 40);
            }
            settings.database().setMaxOpenFiles(OpenFiles.max(true));
            try (RocksDB open = RocksDB.open(settings.database(), database.toString(), settings.tables(), handles)) {
                for (int index : chosen) {
                    open.compactRange(handles.get(index), null, null, everything);
                }
                handles.forEach(ColumnFamilyHandle::close);
            }
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
    }
}
