package io.statehouse.statemachine.rebuild;

import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.function.BiConsumer;

/**
 * Scans a table and writes the derived rows in a series of bounded units.
 *
 * @param rowsPerUnit the number of rows at which a unit is written
 */
record TableWalk(Rows from, Store to, int rowsPerUnit) {
    void forEach(Table table, KeyRange range, BiConsumer<Row, WriteUnit> taker) {
        KeyRange rest = range;
        boolean isMore = true;
        while (isMore) {
            try (WriteUnit unit = new WriteUnit(to);
                    Cursor cursor = from.ascending(table, rest)) {
                while (isMore && unit.rowCount() < rowsPerUnit) {
                    isMore = cursor.advance();
                    if (isMore) {
                        taker.accept(new Row(cursor.key(), cursor.value()), unit);
                    }
                }
                if (isMore) {
                    rest = range.startingAfter(cursor.key());
                }
                to.write(unit);
            }
        }
    }
}
