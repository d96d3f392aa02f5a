package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.DeferredErasureCodec;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Removes erased values from journal rows for one log entry, without holding more than a few rows in the heap.
 *
 * <p>The first rows are rewritten in the entry's unit. An entry below feature level 10 may erase from any number of large rows, so
 * for the others the unit only records what is to be removed, and {@link #complete} rewrites them one by one after the unit is
 * written, or when the store is opened after a crash. The result is the same. The unit reads the store through this class, which
 * shows deferred rows as they will be.
 */
public final class JournalRewrites implements Rows {
    private static final long IN_UNIT_BYTES_MAX = 16L << 20;
    private static final byte[] EMPTY = new byte[0];

    private final Rows store;
    private final CommitTs lastStored;
    private final Set<CommitTs> inUnit = new HashSet<>();
    private final Map<CommitTs, Set<CreatedVersion>> deferred = new HashMap<>();
    private long inUnitBytes;

    /**
     * Creates the rewrites for one log entry.
     *
     * @param lastStored the last commit before the entry
     */
    public JournalRewrites(Rows store, CommitTs lastStored) {
        this.store = store;
        this.lastStored = lastStored;
    }

    /** Whether the store has rewrites that {@link #complete} must finish. */
    public static boolean isIncomplete(Rows rows) {
        return rows.first(Table.META, DeferredErasureCodec.all()) != null;
    }

    /**
     * Rewrites the deferred rows, each in a unit of its own.
     *
     * @param rows reads the store
     */
    public static void complete(Rows rows, Store store) {
        Row next = rows.first(Table.META, DeferredErasureCodec.all());
        while (next != null) {
            CommitTs at = DeferredErasureCodec.commitOf(next.key());
            try (WriteUnit unit = new WriteUnit(rows)) {
                Set<CreatedVersion> versions = new HashSet<>();
                for (Row row : rows.all(Table.META, DeferredErasureCodec.of(at))) {
                    versions.add(DeferredErasureCodec.versionOf(row.key()));
                    unit.delete(Table.META, row.key());
                }
                unit.put(Table.JOURNAL, keyOf(at), JournalCodec.erase(JournalCodec.rowOf(at, rows), versions));
                store.write(unit);
            }
            next = rows.first(Table.META, DeferredErasureCodec.after(at));
        }
    }

    public boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Replaces a row in the unit. Later removals from that row are not deferred, because the unit would hide them. */
    public void put(CommitTs at, byte[] row, WriteUnit unit) {
        unit.put(Table.JOURNAL, keyOf(at), row);
        inUnitBytes += inUnit.add(at) ? row.length : 0;
    }

    /** Removes the values of some versions of a commit. */
    void erase(CommitTs at, Set<CreatedVersion> versions, WriteUnit unit) {
        if (inUnitBytes < IN_UNIT_BYTES_MAX || inUnit.contains(at) || at.isAfter(lastStored)) {
            byte[] left = JournalCodec.erase(JournalCodec.rowOf(at, unit), versions);
            unit.put(Table.JOURNAL, keyOf(at), left);
            inUnitBytes += inUnit.add(at) ? left.length : 0;
        } else {
            deferred.computeIfAbsent(at, commit -> new HashSet<>()).addAll(versions);
            versions.forEach(version -> unit.put(Table.META, DeferredErasureCodec.key(at, version), EMPTY));
        }
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] row = store.get(table, key);
        if (row == null || table != Table.JOURNAL || deferred.isEmpty()) {
            return row;
        }
        Set<CreatedVersion> versions = deferred.get(new CommitTs(KeyCodec.number(key)));
        return versions == null ? row : JournalCodec.erase(row, versions);
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        if (table == Table.JOURNAL) {
            throw new IllegalArgumentException(
                    "apply must read the journal by key: a cursor would miss deferred rewrites");
        }
        return store.ascending(table, range);
    }

    private static byte[] keyOf(CommitTs at) {
        return KeyCodec.ofNumber(at.value());
    }
}
