package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot. It pins no files itself; only cursors do, and readers reopen them for each page. */
final class RocksSnapshot implements io.statehouse.statemachine.storage.Snapshot {
    private final RocksDB database;
    private final Map<Table, ColumnFamilyHandle> tables;
    private final Consumer<RocksSnapshot> onClose;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private boolean isClosed;

    /** The unverified files among those that were live when file verification began; null until then. */
    private @Nullable Deque<String> unverifiedFiles;

    RocksSnapshot(RocksDB database, Map<Table, ColumnFamilyHandle> tables, Consumer<RocksSnapshot> onClose) {
        this.database = database;
        this.tables = tables;
        this.onClose = onClose;
        this.snapshot = database.getSnapshot();
        // Full scans must not evict frequently read blocks from the cache.
        this.options = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        try {
            return database.get(handle(table), options, key);
        } catch (RocksDBException e) {
            throw new StoreFailedException("cannot read table " + table + "; this replica must stop", e);
        }
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        ColumnFamilyHandle handle = handle(table);
        return new RocksCursor(
                table, new ReadOptions(options), bounded -> database.newIterator(handle, bounded), range, false);
    }

    @Override
    public boolean verifyNextFile() {
        requireOpen();
        if (unverifiedFiles == null) {
            unverifiedFiles = new ArrayDeque<>(liveFiles());
        }
        String file = unverifiedFiles.poll();
        if (file == null) {
            return false;
        }
        verify(file);
        return true;
    }

    /** Verifies one file. RocksDB's whole-database check would block a thread that closes the store until it ends. */
    private void verify(String file) {
        try {
            RocksStore.verifyFile(Path.of(file));
        } catch (StoreFailedException e) {
            // A compaction may have deleted the file in the meantime, and has then verified its checksums.
            if (liveFiles().contains(file)) {
                throw new StoreFailedException("a file of the database is damaged; this replica must stop", e);
            }
        }
    }

    private List<String> liveFiles() {
        return database.getLiveFilesMetaData().stream()
                .map(file -> file.path() + file.fileName())
                .toList();
    }

    @Override
    public void close() {
        onClose.accept(this);
    }

    /** Releases the native resources. Call it once, while the database is open. */
    void release() {
        isClosed = true;
        options.close();
        database.releaseSnapshot(snapshot);
        snapshot.close();
    }

    private ColumnFamilyHandle handle(Table table) {
        requireOpen();
        return Objects.requireNonNull(tables.get(table), table::name);
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the store under this snapshot was closed");
        }
    }
}
