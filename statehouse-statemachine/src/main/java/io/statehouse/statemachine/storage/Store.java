package io.statehouse.statemachine.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Ordered tables on disk or in memory, written in atomic units.
 *
 * <p>One thread writes, and any thread may read. Every failure throws a {@link
 * io.statehouse.statemachine.StoreFailedException} and is never reported as a missing row.
 */
public interface Store extends Rows, AutoCloseable {
    /** Opens a cursor over a range in descending order. The caller must close it. */
    Cursor descending(Table table, KeyRange range);

    /** Takes a snapshot of the current rows. The caller must close it. */
    Snapshot snapshot();

    /** Writes all rows of a unit atomically. */
    void write(WriteUnit unit);

    /** Throws if a background failure has occurred. A watchdog calls it, since an idle store has no write to fail. */
    void requireHealthy();

    /** Returns the store's metrics. It is meant to be called infrequently. */
    default StoreStatistics statistics() {
        return StoreStatistics.NONE;
    }

    /** Estimates the bytes that a range with an upper bound takes in files, without reading its rows. */
    default long fileBytes(Table table, KeyRange range) {
        return 0;
    }

    /**
     * Makes all writes so far durable, atomically across tables. Blocks, and may run concurrently with the writer.
     *
     * @return false if this is an in-memory store, where nothing is durable
     */
    boolean flush();

    /** Flushes and writes a consistent copy to a directory that does not exist yet, using hard links where possible. */
    void checkpoint(Path directory);

    /**
     * Begins to remove deleted and overwritten rows from the files. Only a store on disk supports it.
     *
     * @param ranges the keys to rewrite in each table
     */
    default Scrub scrub(Map<Table, List<KeyRange>> ranges) {
        throw new UnsupportedOperationException("this store has no files");
    }

    /** Flushes and closes the store. No thread may read or write during or after this call. */
    @Override
    void close();
}
