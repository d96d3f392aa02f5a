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
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A store backed by RocksDB.
 *
 * <p>The write-ahead log is disabled because the replicated log serves as one. A crash reverts to the last flush, which
 * is atomic across tables (atomic_flush), so the applied row never refers to missing rows. After any failure, in a call
 * or in a background thread, every later write and flush also fails.
 */
public final class RocksStore implements Store {
    /** Serializing a unit takes up to three times its size in the heap, so larger units are passed row by row. */
    private static final int SERIALIZED_ROWS_MAX = 20_000;

    private static final String BACKGROUND_ERRORS = "rocksdb.background-errors";

    /** The suffix of the files that hold rows. */
    private static final String ROW_FILE = ".sst";

    private final RocksSettings settings;
    private final RocksDB database;
    private final Map<Table, ColumnFamilyHandle> tables;
    private final boolean isReadOnly;
    /** Used only by the writer thread. */
    private final BatchBytes rows;

    private final GarbageMeter garbage = new GarbageMeter(new StoredRows());
    private final Compactor compactor;
    private final RowCache cache = new RowCache(this::read);
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);

    /** Guarded by its own monitor: the open snapshots, which must be released before the database is closed. */
    private final Set<RocksSnapshot> snapshots = new LinkedHashSet<>();

    private volatile boolean isClosed;

    private RocksStore(
            RocksSettings settings,
            RocksDB database,
            Map<Table, ColumnFamilyHandle> tables,
            boolean isReadOnly,
            LongSupplier freeBytes) {
        this.settings = settings;
        this.database = database;
        this.tables = tables;
        Map<Table, Integer> columnFamilies = new EnumMap<>(Table.class);
        tables.forEach((table, handle) -> columnFamilies.put(table, handle.getID()));
        this.rows = new BatchBytes(columnFamilies);
        this.isReadOnly = isReadOnly;
        this.compactor = new Compactor(database, tables, freeBytes);
        settings.onFileCreated(compactor::onFileCreated);
    }

    /** Opens the database, creating the directory if needed. A background failure surfaces at the next write. */
    public static RocksStore open(Path directory) {
        return open(directory, failure -> {});
    }

    /**
     * Opens the database, creating the directory if needed.
     *
     * @param onFailure called immediately, on a RocksDB thread, when a background flush or compaction fails
     */
    public static RocksStore open(Path directory, Consumer<StoreFailedException> onFailure) {
        return open(directory, onFailure, directory.toFile()::getUsableSpace);
    }

    /**
     * Opens the database, creating the directory if needed.
     *
     * @param freeBytes returns the free space of the disk
     */
    static RocksStore open(Path directory, Consumer<StoreFailedException> onFailure, LongSupplier freeBytes) {
        try {
            Files.createDirectories(directory);
            return open(directory, onFailure, false, freeBytes);
        } catch (RocksDBException | IOException e) {
            throw new StoreFailedException("cannot open the database in " + directory, e);
        }
    }

    /** Opens the database read-only; every write fails. */
    public static RocksStore openReadOnly(Path directory) {
        try {
            return open(directory, failure -> {}, true, () -> 0);
        } catch (RocksDBException e) {
            throw new StoreFailedException("cannot open the database in " + directory, e);
        }
    }

    /**
     * Verifies the checksum of every block of a closed database, without modifying it.
     *
     * @throws StoreFailedException if a RocksDB checksum does not match
     */
    public static void verify(Path directory) {
        try (RocksStore store = open(directory, failure -> {}, true, () -> 0)) {
            store.database.verifyChecksum();
        } catch (RocksDBException e) {
            throw new StoreFailedException("the database in " + directory + " is damaged", e);
        }
    }

    private static RocksStore open(
            Path directory, Consumer<StoreFailedException> onFailure, boolean isReadOnly, LongSupplier freeBytes)
            throws RocksDBException {
        RocksSettings settings = new RocksSettings(onFailure);
        settings.database().setMaxOpenFiles(OpenFiles.max(isReadOnly));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            RocksDB database = isReadOnly
                    ? RocksDB.openReadOnly(settings.database(), NativePath.of(directory), settings.tables(), handles)
                    : RocksDB.open(settings.database(), NativePath.of(directory), settings.tables(), handles);
            return new RocksStore(settings, database, byTable(handles), isReadOnly, freeBytes);
        } catch (RocksDBException e) {
            settings.close();
            throw e;
        }
    }

    /**
     * Verifies the checksum of every block of one file, without modifying it. Skips files that are not SST files.
     *
     * @throws StoreFailedException if a RocksDB checksum does not match
     */
    public static void verifyFile(Path file) {
        if (!file.toString().endsWith(ROW_FILE)) {
            return;
        }
        try (Options any = new Options();
                SstFileReader reader = new SstFileReader(any)) {
            reader.open(NativePath.of(file));
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw new StoreFailedException("the file " + file + " of the database is damaged", e);
        }
    }

    /** The handles are in descriptor order: the default column family, which stays empty, then the tables. */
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
        requireOpen();
        return cache.get(table, key);
    }

    private byte @Nullable [] read(Table table, byte[] key) {
        try {
            return database().get(handle(table), key);
        } catch (RocksDBException e) {
            throw failed("cannot read table " + table, e);
        }
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        return cursor(table, range, false);
    }

    @Override
    public Cursor descending(Table table, KeyRange range) {
        return cursor(table, range, true);
    }

    private Cursor cursor(Table table, KeyRange range, boolean isDescending) {
        RocksDB open = database();
        return new RocksCursor(
                table, new ReadOptions(), options -> open.newIterator(handle(table), options), range, isDescending);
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

    /** Idempotent, because a reader may release its snapshot while another thread closes the store. */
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
                throw new StoreFailedException("the database reports background errors; this replica must stop");
            }
        } catch (RocksDBException e) {
            throw failed("cannot read the background error count of the database", e);
        }
    }

    @Override
    public StoreStatistics statistics() {
        try {
            return new RocksStatistics(database(), tables).read();
        } catch (RocksDBException e) {
            throw failed("cannot read the statistics of the database", e);
        }
    }

    @Override
    public long fileBytes(Table table, KeyRange range) {
        try (Slice from = new Slice(range.from());
                Slice to = new Slice(Objects.requireNonNull(range.to()))) {
            List<Range> ranges = List.of(new Range(from, to));
            return database().getApproximateSizes(handle(table), ranges, SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** Returns the compactor of this store, which does nothing unless its owner runs it. */
    public Compactor compactor() {
        return compactor;
    }

    @Override
    public void write(WriteUnit unit) {
        settings.requireHealthy();
        boolean isLarge = unit.rowCount() > SERIALIZED_ROWS_MAX;
        Map<Table, Garbage> replaced = garbage.measure(unit);
        try (WriteBatch batch = isLarge ? new WriteBatch() : serialized(unit)) {
            if (isLarge) {
                unit.replay(new NativeRows(batch, tables));
            }
            cache.beforeWrite(unit);
            database().write(withoutLog, batch);
        } catch (RocksDBException e) {
            throw failed("cannot write a unit of " + unit.rowCount() + " rows", e);
        }
        cache.afterWrite(unit);
        compactor.add(replaced);
    }

    private WriteBatch serialized(WriteUnit unit) {
        rows.clear();
        unit.replay(rows);
        return new WriteBatch(rows.toBytes());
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
            checkpoint.createCheckpoint(NativePath.of(directory));
        } catch (RocksDBException e) {
            throw failed("cannot write a checkpoint to " + directory, e);
        }
    }

    @Override
    public Scrub scrub(Map<Table, List<KeyRange>> ranges) {
        return new Scrub(this, Path.of(database().getName()), new EnumMap<>(ranges));
    }

    Set<RocksSnapshot> openSnapshots() {
        synchronized (snapshots) {
            return new LinkedHashSet<>(snapshots);
        }
    }

    boolean isClosed() {
        return isClosed;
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

    /** Closes the store and discards unflushed writes, as a crash would. */
    public void closeWithoutFlush() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        compactor.close();
        synchronized (snapshots) {
            List.copyOf(snapshots).forEach(this::release);
        }
        tables.values().forEach(ColumnFamilyHandle::close);
        database.close();
        withoutLog.close();
        settings.close();
    }

    private RocksDB database() {
        requireOpen();
        return database;
    }

    private void requireOpen() {
        if (isClosed) {
            // Using a closed RocksDB handle would crash the process.
            throw new StoreFailedException("the database was used after it was closed");
        }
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

    private final class StoredRows implements GarbageMeter.StoredRows {
        private static final byte[] EMPTY = new byte[0];

        @Override
        public int valueBytes(Table table, byte[] key) {
            try {
                // Returns the full length without copying the value, or -1.
                return Math.max(0, database().get(handle(table), key, EMPTY));
            } catch (RocksDBException e) {
                throw failed("cannot read table " + table, e);
            }
        }

        @Override
        public byte[] lastKey(Table table) {
            try (Cursor rows = descending(table, KeyRange.all())) {
                return rows.advance() ? rows.key() : EMPTY;
            }
        }
    }
}
