package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.Status;
import org.rocksdb.TableFileCreationInfo;

/** Holds the RocksDB options, the native objects that must outlive the database, and the listener for background failures. */
final class RocksSettings implements AutoCloseable {
    private static final long WRITE_BUFFER_BYTES = 32L << 20;
    private static final int WRITE_BUFFERS_MAX = 4;
    /** The total for all tables. Under a memory limit, the launcher sets this and the size of the cache. */
    private static final long WRITE_BUFFERS_BYTES_MAX = Long.getLong("statehouse.rocksdb.memtables.mib", 256) << 20;
    // Merging twice as many files at once halves the rewrites of a table whose keys arrive in random order.
    private static final int NEW_FILES_MERGED = 8;

    /**
     * Input of one compaction of the journal, whose output must fit on a nearly full disk. Erased rows are tiny, so with RocksDB's
     * default of 1.6 GiB one file of them would span that much of the level below.
     */
    static final long JOURNAL_STEP_BYTES = 128L << 20;

    private static final long BLOCK_CACHE_BYTES = Long.getLong("statehouse.rocksdb.cache.mib", 128) << 20;
    // The cache share for indexes, filters and blocks that were hit before. The Java binding defaults to 0.
    private static final double HIGH_PRIORITY_SHARE = 0.5;
    private static final int SHARDS_BY_SIZE = -1;
    private static final long BLOCK_BYTES = 16L << 10;
    /** Small because a historical read decompresses a block in each of up to eight files to get a single row. */
    private static final long VERSIONS_BLOCK_BYTES = 4L << 10;

    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final double MEMTABLE_FILTER_RATIO = 0.02;

    /**
     * Every flush appends to the manifest, which each start reads and each copy includes. RocksDB rewrites it at this size or at
     * six times its live content, whichever is larger. The default is 1 GiB.
     */
    private static final long MANIFEST_BYTES_MAX = 1L << 20;

    /**
     * One flush job and one compaction job, or three when level 0 files accumulate. With the default of two, a long
     * compaction of one table blocks those of all others, and RocksDB stops all writes once a table has 36 level 0
     * files.
     */
    private static final int BACKGROUND_JOBS = 4;

    private static final int INFO_LOGS_KEPT = 4;
    private static final long INFO_LOG_BYTES_MAX = 4L << 20;
    // The first format whose checksums cover the file footer and depend on each block's position.
    private static final int FORMAT_VERSION = 6;

    /**
     * Compression for level 0, the base level and the levels below it. A small table lies entirely in the first two,
     * where data is soon compacted again and ZSTD took a third of the compaction CPU time.
     */
    private static final List<CompressionType> COMPRESSION =
            List.of(CompressionType.LZ4_COMPRESSION, CompressionType.LZ4_COMPRESSION, CompressionType.ZSTD_COMPRESSION);

    /** The journal only grows at its end, so its base level is not compacted again with every merge. */
    private static final List<CompressionType> JOURNAL_COMPRESSION =
            List.of(CompressionType.LZ4_COMPRESSION, CompressionType.ZSTD_COMPRESSION);

    /**
     * A block of the journal holds only two or three of the agent layer's commits, too few to share their key and member names.
     * RocksDB samples each file's dictionary from that file's first rows, so rewriting a file also removes its copy of them.
     */
    private static final int JOURNAL_DICTIONARY_BYTES = 16 << 10;

    /** By default, RocksDB would buffer a whole uncompressed file in order to sample it. */
    private static final int JOURNAL_SAMPLED_BYTES = 1 << 20;

    static {
        RocksDB.loadLibrary();
    }

    private final FailureListener failures;
    private final Cache cache = new LRUCache(BLOCK_CACHE_BYTES, SHARDS_BY_SIZE, false, HIGH_PRIORITY_SHARE);
    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY, false);
    private final DBOptions database;
    private final List<ColumnFamilyDescriptor> tables = new ArrayList<>();

    RocksSettings(Consumer<StoreFailedException> onFailure) {
        failures = new FailureListener(onFailure);
        database = new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setParanoidChecks(true)
                .setAtomicFlush(true)
                // RocksStore.close flushes explicitly; closing without that flush simulates a crash.
                .setAvoidFlushDuringShutdown(true)
                .setAllowConcurrentMemtableWrite(false)
                // Never resumes after a disk error: the replica stops and is rebuilt from its peers.
                .setMaxBgErrorResumeCount(0)
                .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                .setDbWriteBufferSize(WRITE_BUFFERS_BYTES_MAX)
                .setKeepLogFileNum(INFO_LOGS_KEPT)
                .setMaxLogFileSize(INFO_LOG_BYTES_MAX)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setListeners(List.of(failures));
        tables.add(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, complete(compressed(), false, BLOCK_BYTES)));
        for (Table table : Table.values()) {
            ColumnFamilyOptions options = complete(
                            table == Table.JOURNAL ? journal() : compressed(),
                            hasPointLookups(table),
                            table == Table.VERSIONS ? VERSIONS_BLOCK_BYTES : BLOCK_BYTES)
                    .setCompactionStyle(isUniversal(table) ? CompactionStyle.UNIVERSAL : CompactionStyle.LEVEL);
            tables.add(new ColumnFamilyDescriptor(table.diskName().getBytes(StandardCharsets.UTF_8), options));
        }
    }

    DBOptions database() {
        return database;
    }

    List<ColumnFamilyDescriptor> tables() {
        return tables;
    }

    /** Sets the action that runs on a RocksDB thread after each new SST file. */
    void onFileCreated(Runnable action) {
        failures.onFileCreated = action;
    }

    void requireHealthy() {
        StoreFailedException failure = failures.first;
        if (failure != null) {
            throw new StoreFailedException("the database failed earlier; this replica must stop", failure);
        }
    }

    @Override
    public void close() {
        tables.forEach(descriptor -> descriptor.getOptions().close());
        database.close();
        failures.close();
        bloom.close();
        cache.close();
    }

    /** Returns whether a table serves point lookups, for which a Bloom filter skips files that lack the key. */
    private static boolean hasPointLookups(Table table) {
        return switch (table) {
            case VERSIONS, HEADS, AGENTS, NAMESPACES, LEDGER, RETENTION, TOKENS -> true;
            case JOURNAL, AGENT_EVENTS, NAMESPACE_EVENTS, TRANSACTIONS, READERS, KEYS, REFUSALS, DEADLINES, META ->
                false;
        };
    }

    /**
     * Returns whether a table uses universal compaction. With small rows in random key order, leveled compaction would
     * rewrite all of them for every few new ones until they fill a level. Universal compaction merges files of similar
     * size, so a row is rewritten once per doubling of the table.
     */
    static boolean isUniversal(Table table) {
        return table == Table.VERSIONS || table == Table.READERS;
    }

    private static ColumnFamilyOptions compressed() {
        return new ColumnFamilyOptions().setCompressionPerLevel(COMPRESSION);
    }

    /** The Java binding has no setter for the size of the sampled buffer. */
    private static ColumnFamilyOptions journal() {
        Properties dictionary = new Properties();
        dictionary.setProperty(
                "compression_opts",
                "{max_dict_bytes=" + JOURNAL_DICTIONARY_BYTES + ";max_dict_buffer_bytes=" + JOURNAL_SAMPLED_BYTES
                        + "}");
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(dictionary))
                .setCompressionPerLevel(JOURNAL_COMPRESSION)
                .setMaxCompactionBytes(JOURNAL_STEP_BYTES);
    }

    private ColumnFamilyOptions complete(ColumnFamilyOptions options, boolean isFiltered, long blockBytes) {
        BlockBasedTableConfig blocks = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                // Partitions the index: a large file's is half a megabyte, and a lookup needs a few kilobytes.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true)
                .setBlockSize(blockBytes)
                .setFormatVersion(FORMAT_VERSION);
        if (isFiltered) {
            blocks.setFilterPolicy(bloom);
        }
        options.setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setMaxWriteBufferNumber(WRITE_BUFFERS_MAX)
                .setLevel0FileNumCompactionTrigger(NEW_FILES_MERGED)
                .setTableFormatConfig(blocks);
        return isFiltered
                ? options.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO)
                : options;
    }

    /**
     * Listens for failed flushes and compactions and records the first failure.
     *
     * <p>RocksDB's Java binding drops the most common background error here, a failed flush without a write-ahead log,
     * because it has no constant for that reason. The failed file creation is reported separately, so this listens for
     * both events.
     */
    private static final class FailureListener extends AbstractEventListener {
        private final Consumer<StoreFailedException> onFailure;
        private volatile @Nullable StoreFailedException first;
        private volatile Runnable onFileCreated = () -> {};

        FailureListener(Consumer<StoreFailedException> onFailure) {
            super(EnabledEventCallback.ON_BACKGROUND_ERROR, EnabledEventCallback.ON_TABLE_FILE_CREATED);
            this.onFailure = onFailure;
        }

        @Override
        public void onBackgroundError(BackgroundErrorReason reason, Status status) {
            recordFailure(reason + " " + status.getCodeString());
        }

        @Override
        public void onTableFileCreated(TableFileCreationInfo file) {
            Status status = file.getStatus();
            if (isFailure(status)) {
                recordFailure(file.getReason() + " of a file " + status.getCodeString());
            }
            onFileCreated.run();
        }

        private static boolean isFailure(Status status) {
            return switch (status.getCode()) {
                // Closing interrupted a compaction, it was canceled, or its output was empty.
                case Ok, ShutdownInProgress, Incomplete, Aborted -> false;
                default -> true;
            };
        }

        private void recordFailure(String what) {
            StoreFailedException failure = new StoreFailedException(
                    "the database failed in the background: " + what + "; this replica must stop");
            if (first == null) {
                first = failure;
            }
            onFailure.accept(failure);
        }
    }
}
