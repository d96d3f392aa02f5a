package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The store on RocksDB.
 *
 * <p>There is no write-ahead log: the replicated log is one. What a crash leaves behind is the last flush, which takes all
 * tables at one point (atomic_flush), so the applied row never speaks of rows that are not there. Once anything failed,
 * in a call or in RocksDB's own threads, every later write and flush fails too.
 */
public final class RocksStore implements Store {
    private static final String BACKGROUND_ERRORS = "rocksdb.background-errors";

    /** With this end the names of the files that hold rows. */
    private static final String ROW_FILE = ".sst";

    private final RocksSettings settings;
    private final RocksDB database;
    private final Map<Table, ColumnFamilyHandle> tables;
    private final boolean isReadOnly;
    /** The writer's. */
    private final BatchBytes rows;

    private final RecentHeads heads = new RecentHeads();
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);

    /** Guarded by its own monitor: what readers hold open, and must be let go before the database is. */
    private final Set<RocksSnapshot> snapshots = new LinkedHashSet<>();

    private volatile boolean isClosed;

    private RocksStore(
            RocksSettings settings, RocksDB database, Map<Table, ColumnFamilyHandle> tables, boolean isReadOnly) {
        this.settings = settings;
        this.database = database;
        this.tables = tables;
        Map<Table, Integer> columnFamilies = new EnumMap<>(Table.class);
        tables.forEach((table, handle) -> columnFamilies.put(table, handle.getID()));
        this.rows = new BatchBytes(columnFamilies);
        this.isReadOnly = isReadOnly;
    }

    /** Opens the database in a directory, made if it is missing. A failure in RocksDB's threads shows at the next write. */
    public static RocksStore open(Path directory) {
        return open(directory, failure -> {});
    }

    /**
     * Opens the database in a directory, made if it is missing.
     *
     * @param onFailure told at once, on a thread of RocksDB, when a flush or compaction in the background failed
     */
    public static RocksStore open(Path directory, Consumer<StoreFailedException> onFailure) {
        try {
            Files.createDirectories(directory);
            return open(directory, onFailure, false);
        } catch (RocksDBException | IOException e) {
            throw new StoreFailedException("cannot open the database in " + directory, e);
        }
    }

    /** Opens the database in a directory without changing it: whatever is written fails. */
    public static RocksStore openReadOnly(Path directory) {
        try {
            return open(directory, failure -> {}, true);
        } catch (RocksDBException e) {
            throw new StoreFailedException("cannot open the database in " + directory, e);
        }
    }

    /**
     * Reads every block of a closed database, without changing it.
     *
     * @throws StoreFailedException when a checksum of RocksDB's own does not hold
     */
    public static void verify(Path directory) {
        try (RocksStore store = open(directory, failure -> {}, true)) {
            store.database.verifyChecksum();
        } catch (RocksDBException e) {
            throw new StoreFailedException("the database in " + directory + " is damaged", e);
        }
    }

    private static RocksStore open(Path directory, Consumer<StoreFailedException> onFailure, boolean isReadOnly)
            throws RocksDBException {
        RocksSettings settings = new RocksSettings(onFailure);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            RocksDB database = isReadOnly
                    ? RocksDB.openReadOnly(settings.database(), directory.toString(), settings.tables(), handles)
                    : RocksDB.open(settings.database(), directory.toString(), settings.tables(), handles);
            return new RocksStore(settings, database, byTable(handles), isReadOnly);
        } catch (RocksDBException e) {
            settings.close();
            throw e;
        }
    }

    /**
     * Reads every block of one file of a database, without changing it. Files that hold no rows are passed over.
     *
     * @throws StoreFailedException when a checksum of RocksDB's own does not hold
     */
    public static void verifyFile(Path file) {
        if (!file.toString().endsWith(ROW_FILE)) {
            return;
        }
        try (Options any = new Options();
                SstFileReader reader = new SstFileReader(any)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw new StoreFailedException("the file " + file + " of the database is damaged", e);
        }
    }

    /** The handles come in the order of the descriptors: the default column family, which stays empty, then the tables. */
    private static Map<Table, ColumnFamilyHandle> byTable(List<ColumnFamilyHandle> handles) {
        Map<Table, ColumnFamilyHandle> tables = new EnumMap<>(Table.class);
        Iterator<ColumnFamilyHandle> rest = handles.iterator();
        rest.next();
        for (Table table : Table.values()) {
            tables.put(table, rest.next());
        }
        return tables;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        try {
            RocksDB open = database();
            byte[] recent = heads.get(table, key);
            return recent == null ? open.get(handle(table), key) : recent;
        } catch (RocksDBException e) {
            throw failed("cannot read table " + table, e);
        }
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        return new RocksCursor(table, database().newIterator(handle(table)), range, false);
    }

    @Override
    public Cursor descending(Table table, KeyRange range) {
        return new RocksCursor(table, database().newIterator(handle(table)), range, true);
    }

    @Override
    public Snapshot snapshot() {
        RocksDB open = database();
        synchronized (snapshots) {
            RocksSnapshot snapshot = new RocksSnapshot(open, tables, this::release);
            snapshots.add(snapshot);
            return snapshot;
        }
    }

    /** A reader may let go while another thread closes the store: the second one finds it done. */
    private void release(RocksSnapshot snapshot) {
        synchronized (snapshots) {
            if (snapshots.remove(snapshot)) {
                snapshot.release();
            }
        }
    }

    @Override
    public void requireHealthy() {
        settings.requireHealthy();
        try {
            if (database().getLongProperty(BACKGROUND_ERRORS) > 0) {
                throw new StoreFailedException("the database counts errors in the background; this replica must stop");
            }
        } catch (RocksDBException e) {
            throw failed("cannot read the background error count of the database", e);
        }
    }

    @Override
    public StoreFigures figures() {
        RocksDB open = database();
        // One cache for all tables: each of them tells the whole of it.
        ColumnFamilyHandle any = handle(Table.META);
        try {
            return new StoreFigures(
                    sum("rocksdb.estimate-num-keys"),
                    sum("rocksdb.total-sst-files-size"),
                    sum("rocksdb.estimate-live-data-size"),
                    sum("rocksdb.cur-size-all-mem-tables"),
                    open.getLongProperty(any, "rocksdb.block-cache-usage"),
                    sum("rocksdb.estimate-table-readers-mem"),
                    sum("rocksdb.num-files-at-level0"),
                    sum("rocksdb.estimate-pending-compaction-bytes"),
                    open.getLongProperty("rocksdb.num-running-compactions"),
                    open.getLongProperty("rocksdb.num-running-flushes"),
                    open.getLongProperty("rocksdb.is-write-stopped") > 0,
                    open.getLongProperty("rocksdb.actual-delayed-write-rate"),
                    open.getLongProperty("rocksdb.num-snapshots"));
        } catch (RocksDBException e) {
            throw failed("cannot read the statistics of the database", e);
        }
    }

    /** Of all tables. RocksDB tells some numbers as text only, and all of them as text too. */
    private long sum(String property) throws RocksDBException {
        long sum = 0;
        for (ColumnFamilyHandle table : tables.values()) {
            sum += Long.parseLong(database.getProperty(table, property));
        }
        return sum;
    }

    @Override
    public void write(WriteUnit unit) {
        settings.requireHealthy();
        rows.clear();
        unit.replay(rows);
        try (WriteBatch batch = new WriteBatch(rows.toBytes())) {
            database().write(withoutLog, batch);
        } catch (RocksDBException e) {
            throw failed("cannot write a unit of " + unit.rowCount() + " rows", e);
        }
        unit.replay(heads);
    }

    @Override
    public boolean flush() {
        settings.requireHealthy();
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            database().flush(options, new ArrayList<>(tables.values()));
        } catch (RocksDBException e) {
            throw failed("cannot flush", e);
        }
        settings.requireHealthy();
        return true;
    }

    @Override
    public void checkpoint(Path directory) {
        settings.requireHealthy();
        try (Checkpoint checkpoint = Checkpoint.create(database())) {
            checkpoint.createCheckpoint(directory.toString());
        } catch (RocksDBException e) {
            throw failed("cannot write a checkpoint to " + directory, e);
        }
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        try {
            if (!isReadOnly) {
                flush();
            }
        } finally {
            closeWithoutFlush();
        }
    }

    /** What a crash does, but for the process. */
    public void closeWithoutFlush() {
        isClosed = true;
        synchronized (snapshots) {
            List.copyOf(snapshots).forEach(this::release);
        }
        tables.values().forEach(ColumnFamilyHandle::close);
        database.close();
        withoutLog.close();
        settings.close();
    }

    private RocksDB database() {
        if (isClosed) {
            // RocksDB itself would end the process here.
            throw new StoreFailedException("the database was used after it was closed");
        }
        return database;
    }

    private ColumnFamilyHandle handle(Table table) {
        ColumnFamilyHandle handle = tables.get(table);
        if (handle == null) {
            throw new IllegalStateException("no column family for table " + table);
        }
        return handle;
    }

    private static StoreFailedException failed(String what, RocksDBException cause) {
        return new StoreFailedException(what + "; this replica must stop", cause);
    }
}
