package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import org.jspecify.annotations.Nullable;

/** Counts the lookups of the apply thread, so that a watchdog can tell a long entry from a stalled one. */
final class CountedRows implements Rows {
    private final Rows rows;

    /** Written by the apply thread only. */
    private volatile long lookups;

    CountedRows(Rows rows) {
        this.rows = rows;
    }

    long lookups() {
        return lookups;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        count();
        return rows.get(table, key);
    }

    @Override
    public Cursor ascending(Table table, KeyRange range) {
        count();
        return rows.ascending(table, range);
    }

    private void count() {
        long before = lookups;
        lookups = before + 1;
    }
}
