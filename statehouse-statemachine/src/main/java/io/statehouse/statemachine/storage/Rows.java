package io.statehouse.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Read access to ordered tables: a store, or a store overlaid with an unwritten unit. */
public interface Rows {
    /** Returns the value stored under a key; null if there is none. */
    byte @Nullable [] get(Table table, byte[] key);

    /** Returns the first row of a range; null if the range is empty. */
    default @Nullable Row first(Table table, KeyRange range) {
        try (Cursor cursor = ascending(table, range)) {
            return cursor.advance() ? new Row(cursor.key(), cursor.value()) : null;
        }
    }

    /** Returns all rows of a range in ascending order. Use it only for ranges that are known to be small. */
    default List<Row> all(Table table, KeyRange range) {
        List<Row> all = new ArrayList<>();
        try (Cursor cursor = ascending(table, range)) {
            while (cursor.advance()) {
                all.add(new Row(cursor.key(), cursor.value()));
            }
        }
        return all;
    }

    /** Opens a cursor over a range in ascending order. The caller must close it. */
    Cursor ascending(Table table, KeyRange range);
}
