package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Runs the compactions that RocksDB does not schedule: it merges small files and reclaims the space of deleted rows.
 *
 * <p>Compaction changes files but never rows, so replicas need not agree on it. The owner of the store calls {@link #runRound}
 * periodically from a background thread. Closing the store cancels a running round and waits for it.
 */
public final class Compactor {
    /** Free space that a compaction must leave. A node exits at half of this. */
    static final long FREE_BYTES_MIN = 256L << 20;

    /** Less garbage than this in a table is left to RocksDB. */
    static final long GARBAGE_BYTES_MIN = 4L << 20;

    /** Bytes that may be rewritten per byte of garbage while deletes continue. */
    private static final int BUSY_COST_MAX = 2;

    /** Bytes that may be rewritten per byte of garbage once deletes have stopped. */
    private static final int SETTLED_COST_MAX = 10;

    /** Leveled compaction works in steps of at most this size (RocksDB's default), freeing the input of each. */
    private static final long LEVELED_STEP_BYTES = 25 * SmallFiles.MERGE_BYTES_MAX;

    private final RocksDB database;
    private final Map<Table, ColumnFamilyHandle> tables;
    private final LongSupplier freeBytes;

    /** Guarded by its own monitor, so that the writer never waits for a compaction. */
    private final Map<Table, Garbage> garbage = new EnumMap<>(Table.class);

    /** Guarded by this: the garbage of each table at the previous round. */
    private final Map<Table, Long> previousBytes = new EnumMap<>(Table.class);

    /** Guarded by this: after a cancellation for lack of space, the free space at which a table is tried again. */
    private final Map<Table, Long> retryAtFreeBytes = new EnumMap<>(Table.class);

    /** Guarded by this. */
    private boolean isInheritedCounted;

    private final Object cancelLock = new Object();

    /** Guarded by the cancel lock: the options of the running range compaction. */
    private @Nullable CompactRangeOptions running;

    private volatile boolean isClosed;

    Compactor(RocksDB database, Map<Table, ColumnFamilyHandle> tables, LongSupplier freeBytes) {
        this.database = database;
        this.tables = tables;
        this.freeBytes = freeBytes;
    }

    /** Returns the free disk space that compaction may need at once: all of the universal tables and one leveled step. */
    static long roomBytes(long universalBytes, long leveledBytes) {
        return universalBytes + Math.min(leveledBytes, LEVELED_STEP_BYTES);
    }

    /**
     * Runs the compactions that are due, and blocks until they end.
     *
     * @return false if the store is closed
     * @throws StoreFailedException if a compaction fails on a damaged file or a disk error
     */
    public synchronized boolean runRound() {
        for (Table table : tables.keySet()) {
            if (!isClosed) {
                reclaim(table);
            }
        }
        isInheritedCounted = true;
        mergeSmallFiles();
        return !isClosed;
    }

    /** Returns whether {@link #rewrite} would leave enough free space. */
    synchronized boolean hasRoomToRewrite(Table table) {
        if (isClosed) {
            return false;
        }
        long bytes = files(table).bytes();
        long room = RocksSettings.isUniversal(table) ? roomBytes(bytes, 0) : roomBytes(0, bytes);
        return freeBytes.getAsLong() - room >= FREE_BYTES_MIN;
    }

    /**
     * Replaces every file of a table that has keys in the ranges, dropping all rows that no snapshot can see.
     *
     * @return false if one of these files is still in use, because the compaction was canceled or the store was closed
     */
    synchronized boolean rewrite(Table table, List<KeyRange> ranges) {
        return !isClosed && files(table).join(ranges).stream().allMatch(range -> !isClosed && rewrite(table, range));
    }

    private synchronized boolean rewrite(Table table, KeyRange range) {
        TableFiles before = files(table);
        Set<String> old = before.namesIn(range);
        // kForceOptimized does not rewrite its own output again. It would also skip the output of a compaction that
        // began while an earlier snapshot was still open, and may leave tombstones, whose keys hold names in every
        // table but the journal.
        BottommostLevelCompaction bottommost = table == Table.JOURNAL && !before.isAnyBeingCompacted()
                ? BottommostLevelCompaction.kForceOptimized
                : BottommostLevelCompaction.kForce;
        byte[] first = range.from().length == 0 ? null : range.from();
        return old.isEmpty()
                || (compactRange(table, first, range.to(), bottommost)
                        && !isClosed
                        && rewriteSkipped(table, old)
                        && Collections.disjoint(old, files(table).namesIn(range)));
    }

    /**
     * Rewrites those of the files that are still in use. RocksDB skips a file that spans a range without a key in it, and
     * would do so on every retry.
     */
    private synchronized boolean rewriteSkipped(Table table, Set<String> names) {
        return files(table).firstKeys(names).stream()
                .allMatch(key -> compactRange(table, key, key, BottommostLevelCompaction.kForce) && !isClosed);
    }

    /** Returns the names of the SST files in use, or none if the store is closed. */
    synchronized Set<String> liveFiles() {
        Set<String> names = new HashSet<>();
        for (Table table : tables.keySet()) {
            names.addAll(isClosed ? Set.of() : files(table).namesIn(KeyRange.all()));
        }
        return names;
    }

    void add(Map<Table, Garbage> more) {
        if (!more.isEmpty()) {
            synchronized (garbage) {
                more.forEach((table, added) -> garbage.merge(table, added, Garbage::plus));
            }
        }
    }

    private synchronized void mergeSmallFiles() {
        for (Table table : tables.keySet()) {
            List<TableFiles.Merge> merges = isClosed ? List.of() : files(table).merges();
            for (TableFiles.Merge merge : merges) {
                if (!isClosed && freeBytes.getAsLong() - merge.bytes() >= FREE_BYTES_MIN) {
                    merge(merge);
                }
            }
        }
    }

    private void merge(TableFiles.Merge merge) {
        List<String> names = merge.files().stream().map(SmallFiles.File::name).toList();
        // This value selects the compression that is configured for the level.
        try (CompactionOptions options =
                new CompactionOptions().setCompression(CompressionType.DISABLE_COMPRESSION_OPTION)) {
            database.compactFiles(options, tables.get(merge.table()), names, merge.level(), 0, null);
        } catch (RocksDBException e) {
            // An automatic compaction may have taken one of the files since they were listed.
            if (!hasCode(e, Status.Code.Aborted) && !hasCode(e, Status.Code.InvalidArgument)) {
                failUnlessClosed(merge.table(), e);
            }
        }
    }

    private synchronized void reclaim(Table table) {
        if (!isInheritedCounted) {
            Garbage inherited = files(table).inheritedGarbage();
            add(inherited == null ? Map.of() : Map.of(table, inherited));
        }
        Garbage found = peek(table);
        long bytes = found == null ? 0 : found.bytes();
        boolean isSettled = Long.valueOf(bytes).equals(previousBytes.put(table, bytes));
        if (found == null || bytes < GARBAGE_BYTES_MIN || !isDue(table, found, isSettled)) {
            return;
        }
        Garbage taken = take(table);
        long free = freeBytes.getAsLong();
        if (taken != null
                && !compactRange(table, taken.first(), taken.last(), BottommostLevelCompaction.kForceOptimized)) {
            add(Map.of(table, taken));
            retryAtFreeBytes.put(table, free + FREE_BYTES_MIN);
        } else {
            retryAtFreeBytes.remove(table);
        }
    }

    private synchronized boolean isDue(Table table, Garbage found, boolean isSettled) {
        long input = files(table).inputBytes(found);
        long live = Math.max(0, input - found.bytes());
        long room = RocksSettings.isUniversal(table) ? live : Math.min(live, RocksSettings.JOURNAL_STEP_BYTES);
        long free = freeBytes.getAsLong();
        boolean isWorthwhile = live / (isSettled ? SETTLED_COST_MAX : BUSY_COST_MAX) <= found.bytes()
                // On a nearly full disk, space matters more than write amplification.
                || (isSettled && found.bytes() >= free / SETTLED_COST_MAX);
        return isWorthwhile
                && free - room >= FREE_BYTES_MIN
                && free >= retryAtFreeBytes.getOrDefault(table, 0L)
                && !hasSnapshots();
    }

    /** An open snapshot keeps the rows that it can see, so a compaction would reclaim nothing. */
    private boolean hasSnapshots() {
        try {
            return database.getLongProperty("rocksdb.num-snapshots") > 0;
        } catch (RocksDBException e) {
            throw new StoreFailedException("cannot read the snapshot count of the database", e);
        }
    }

    /** Returns false if the compaction was canceled. */
    private boolean compactRange(
            Table table, byte @Nullable [] first, byte @Nullable [] last, BottommostLevelCompaction bottommost) {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(bottommost)
                    // RocksDB watches the flag only if it was set before the compaction starts.
                    .setCanceled(false);
            setRunning(options);
            try {
                database.compactRange(tables.get(table), first, last, options);
                return true;
            } finally {
                setRunning(null);
            }
        } catch (RocksDBException e) {
            if (!hasCode(e, Status.Code.Incomplete)) {
                failUnlessClosed(table, e);
            }
            return false;
        }
    }

    /** Cancels the running compaction if it is about to fill the disk, since garbage is only an estimate. */
    void onFileCreated() {
        synchronized (cancelLock) {
            if (running != null && freeBytes.getAsLong() < FREE_BYTES_MIN) {
                running.setCanceled(true);
            }
        }
    }

    private void setRunning(@Nullable CompactRangeOptions options) {
        synchronized (cancelLock) {
            running = options;
        }
    }

    private @Nullable Garbage peek(Table table) {
        synchronized (garbage) {
            return garbage.get(table);
        }
    }

    private @Nullable Garbage take(Table table) {
        synchronized (garbage) {
            return garbage.remove(table);
        }
    }

    private TableFiles files(Table table) {
        return new TableFiles(database, table, Objects.requireNonNull(tables.get(table)));
    }

    private static boolean hasCode(RocksDBException e, Status.Code code) {
        return e.getStatus() != null && e.getStatus().getCode() == code;
    }

    private void failUnlessClosed(Table table, RocksDBException cause) {
        if (!isClosed) {
            throw new StoreFailedException("cannot compact table " + table + "; this replica must stop", cause);
        }
    }

    /** Stops all background work of the database and waits for a running round. The database must be closed next. */
    void close() {
        isClosed = true;
        database.cancelAllBackgroundWork(false);
        synchronized (this) {
            previousBytes.clear();
        }
    }
}
