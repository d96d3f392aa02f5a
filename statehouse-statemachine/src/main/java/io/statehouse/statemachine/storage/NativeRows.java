package io.statehouse.statemachine.storage;

import io.statehouse.statemachine.StoreFailedException;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Adds rows to a RocksDB write batch one by one. Slower than {@link BatchBytes}, but makes no copy of them in the heap. */
record NativeRows(WriteBatch batch, Map<Table, ColumnFamilyHandle> tables) implements WriteUnit.Writer {
    @Override
    public void put(Table table, byte[] key, byte[] value) {
        try {
            batch.put(tables.get(table), key, value);
        } catch (RocksDBException e) {
            throw failed(table, e);
        }
    }

    @Override
    public void delete(Table table, byte[] key) {
        try {
            batch.delete(tables.get(table), key);
        } catch (RocksDBException e) {
            throw failed(table, e);
        }
    }

    private static StoreFailedException failed(Table table, RocksDBException cause) {
        return new StoreFailedException(
                "cannot add a row of table " + table + " to a batch; this replica must stop", cause);
    }
}
