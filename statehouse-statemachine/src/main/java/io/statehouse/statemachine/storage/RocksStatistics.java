package io.statehouse.statemachine.storage;

import java.util.Map;
import java.util.function.Predicate;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads the metrics of a store from RocksDB's properties. */
record RocksStatistics(RocksDB database, Map<Table, ColumnFamilyHandle> tables) {
    private static final String LIVE_FILE_BYTES = "rocksdb.live-sst-files-size";

    StoreStatistics read() throws RocksDBException {
        return new StoreStatistics(
                sum("rocksdb.estimate-num-keys"),
                sum("rocksdb.total-sst-files-size"),
                sum("rocksdb.estimate-live-data-size"),
                sum("rocksdb.cur-size-all-mem-tables"),
                // All tables share one cache, and each reports its total usage.
                database.getLongProperty(tables.get(Table.META), "rocksdb.block-cache-usage"),
                sum("rocksdb.estimate-table-readers-mem"),
                sum("rocksdb.num-files-at-level0"),
                sum("rocksdb.estimate-pending-compaction-bytes"),
                database.getLongProperty("rocksdb.num-running-compactions"),
                database.getLongProperty("rocksdb.num-running-flushes"),
                database.getLongProperty("rocksdb.is-write-stopped") > 0,
                database.getLongProperty("rocksdb.actual-delayed-write-rate"),
                database.getLongProperty("rocksdb.num-snapshots"),
                files(),
                Compactor.roomBytes(
                        sum(LIVE_FILE_BYTES, RocksSettings::isUniversal),
                        sum(LIVE_FILE_BYTES, table -> !RocksSettings.isUniversal(table))));
    }

    private long files() throws RocksDBException {
        long files = 0;
        for (int level = 0; level < database.numberLevels(); level++) {
            files += sum("rocksdb.num-files-at-level" + level);
        }
        return files;
    }

    private long sum(String property) throws RocksDBException {
        return sum(property, table -> true);
    }

    /** Reads the property as a string, because RocksDB exposes some numeric properties only that way. */
    private long sum(String property, Predicate<Table> isIncluded) throws RocksDBException {
        long sum = 0;
        for (Map.Entry<Table, ColumnFamilyHandle> table : tables.entrySet()) {
            if (isIncluded.test(table.getKey())) {
                sum += Long.parseLong(database.getProperty(table.getValue(), property));
            }
        }
        return sum;
    }
}
