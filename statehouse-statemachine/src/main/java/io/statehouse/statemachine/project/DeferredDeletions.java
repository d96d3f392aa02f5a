package io.statehouse.statemachine.project;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The deleted keys of one log entry whose rows in the key index are moved after the entry is written.
 *
 * <p>An entry below feature level 10 may delete 260,000 keys, and their index rows do not fit into the heap with the rest of it.
 * Until {@link #complete} the keys are listed as live, which readers tolerate because they check the versions.
 */
public final class DeferredDeletions {
    private static final long IN_UNIT_BYTES_MAX = 8L << 20;
    private static final long ROWS_PER_KEY = 3;

    /** The memory overhead of a row in a unit, excluding the names. */
    private static final long BYTES_PER_ROW = 200;

    private static final int KEYS_PER_UNIT = 1_000;

    private final List<Key> deferred = new ArrayList<>();
    private long inUnitBytes;

    public boolean isEmpty() {
        return deferred.isEmpty();
    }

    /**
     * Updates the index rows of the deferred keys to match their heads, in small units.
     *
     * @param rows reads the store
     */
    public void complete(Rows rows, Store store) {
        for (int from = 0; from < deferred.size(); from += KEYS_PER_UNIT) {
            try (WriteUnit unit = new WriteUnit(rows)) {
                for (Key key : deferred.subList(from, Math.min(from + KEYS_PER_UNIT, deferred.size()))) {
                    byte[] row = KeyCodec.ofKey(key);
                    unit.delete(Table.META, KeyIndexCodec.liveKey(row));
                    KeyIndexer.add(row, unit);
                }
                store.write(unit);
            }
        }
    }

    /** Defers a deleted key if the entry's unit has no room for its rows, and returns whether it did. */
    boolean defer(Key key, int featureLevel) {
        if (featureLevel >= FeatureLevel.BOUNDED_STEPS) {
            return false;
        }
        if (inUnitBytes < IN_UNIT_BYTES_MAX) {
            inUnitBytes += ROWS_PER_KEY * (BYTES_PER_ROW + KeyCodec.ofKey(key).length);
            return false;
        }
        deferred.add(key);
        return true;
    }
}
