package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes the bytes of deleted and overwritten rows from the files of a {@link RocksStore}.
 *
 * <p>The caller flushes the store, waits while {@link #hasEarlierReaders}, calls {@link #compact} until it succeeds,
 * and waits while {@link #hasObsoleteFiles}. Keys also appear in the MANIFEST and the info logs, so it finally closes
 * the store, calls {@link #deleteInfoLogs} and reopens it, which writes a new MANIFEST. Use it from one thread, which
 * may run concurrently with the writer.
 */
public final class Scrub {
    private final RocksStore store;
    private final Path directory;
    private final Set<RocksSnapshot> earlierReaders;

    /** The tables that are still to be compacted, each with the keys to compact. */
    private final Map<Table, List<KeyRange>> pending;

    /** The files that were on disk but not in use after the compaction, and are still so. */
    private final Set<String> obsolete = new HashSet<>();

    Scrub(RocksStore store, Path directory, Map<Table, List<KeyRange>> ranges) {
        this.store = store;
        this.directory = directory;
        this.earlierReaders = store.openSnapshots();
        this.pending = ranges;
    }

    /** Returns whether the store was closed, after which this scrub cannot finish. */
    public boolean isAbandoned() {
        return store.isClosed();
    }

    /** Returns whether a snapshot from before this scrub is open. A compaction would keep the rows that it sees. */
    public boolean hasEarlierReaders() {
        earlierReaders.retainAll(store.openSnapshots());
        return !earlierReaders.isEmpty();
    }

    /** Returns whether any snapshot is open. Closing the store would fail its reader. */
    public boolean hasReaders() {
        return !store.openSnapshots().isEmpty();
    }

    /** Returns whether the disk has room to rewrite each remaining table. */
    public boolean hasRoom() {
        return pending.keySet().stream().allMatch(store.compactor()::hasRoomToRewrite);
    }

    /**
     * Rewrites the remaining tables, and blocks until that ends.
     *
     * @return false if a compaction was canceled; the next call resumes with its table
     */
    public boolean compact() {
        for (var tables = pending.entrySet().iterator(); tables.hasNext(); ) {
            var table = tables.next();
            if (!store.compactor().rewrite(table.getKey(), table.getValue())) {
                return false;
            }
            tables.remove();
        }
        obsolete.addAll(fileNames(directory, "*.sst"));
        return true;
    }

    /** Returns whether a replaced file is still on disk, because an iterator or a checkpoint in progress uses it. */
    public boolean hasObsoleteFiles() {
        // A file that becomes live was the unfinished output of a later flush or compaction, and is clean.
        obsolete.removeAll(store.compactor().liveFiles());
        obsolete.removeIf(name -> Files.notExists(directory.resolve(name)));
        return !obsolete.isEmpty();
    }

    /** Deletes RocksDB's info logs. The store must be closed. */
    public void deleteInfoLogs() {
        try {
            for (String name : fileNames(directory, "{LOG,LOG.old.*}")) {
                Files.delete(directory.resolve(name));
            }
        } catch (IOException e) {
            throw new StoreFailedException("cannot delete the info logs in " + directory, e);
        }
    }

    private static Set<String> fileNames(Path directory, String glob) {
        Set<String> names = new HashSet<>();
        try (var files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(file -> names.add(String.valueOf(file.getFileName())));
        } catch (IOException e) {
            throw new StoreFailedException("cannot list " + directory, e);
        }
        return names;
    }
}
