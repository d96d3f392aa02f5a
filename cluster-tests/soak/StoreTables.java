import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.OptionsUtil;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Compacts a disposable copy of a store, and prints its files and key names as tab-separated lines. With {@code --large}, it
 * compresses every table like the lowest level of a large one, which holds nine tenths of its rows.
 */
final class StoreTables {
    private StoreTables() {}

    public static void main(String[] arguments) throws IOException, RocksDBException {
        Path directory = Path.of(arguments[0]);
        try (RocksStore store = RocksStore.open(directory)) {
            compact(store);
            printKeys(store);
        }
        if (List.of(arguments).contains("--large")) {
            recompress(directory);
        }
        printFiles(directory);
    }

    private static void compact(RocksStore store) {
        Map<Table, List<KeyRange>> everything = new EnumMap<>(Table.class);
        for (Table table : Table.values()) {
            everything.put(table, List.of(KeyRange.all()));
        }
        if (!store.scrub(everything).compact()) {
            throw new IllegalStateException("the compaction was canceled");
        }
    }

    private static void recompress(Path directory) throws RocksDBException {
        List<ColumnFamilyDescriptor> tables = new ArrayList<>();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (var config = new ConfigOptions();
                var options = new DBOptions();
                var all = new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
            OptionsUtil.loadLatestOptions(config, directory.toString(), options, tables);
            for (ColumnFamilyDescriptor table : tables) {
                var lowest = table.getOptions().compressionPerLevel().getLast();
                table.getOptions().setCompressionPerLevel(List.of(lowest));
            }
            try (RocksDB database = RocksDB.open(options, directory.toString(), tables, handles)) {
                for (ColumnFamilyHandle handle : handles) {
                    database.compactRange(handle, null, null, all);
                }
            }
        }
    }

    private static void printKeys(RocksStore store) {
        try (Cursor heads = store.ascending(Table.HEADS, KeyRange.all())) {
            while (heads.advance()) {
                Key key = KeyCodec.keyAt(heads.key(), 0);
                String state = HeadCodec.decode(heads.value()).hasValue() ? "live" : "deleted";
                String name = key.agent().namespace() + " " + key.agent().id() + " " + key.name();
                System.out.println(state + "\t" + name.replaceAll("[^ -~]", "?"));
            }
        }
    }

    private static void printFiles(Path directory) throws IOException, RocksDBException {
        try (var files = Files.newDirectoryStream(directory, "*.sst");
                Options options = new Options()) {
            for (Path file : files) {
                try (SstFileReader reader = new SstFileReader(options)) {
                    reader.open(file.toString());
                    var properties = reader.getTableProperties();
                    String table = new String(properties.getColumnFamilyName(), StandardCharsets.UTF_8);
                    System.out.println("file\t" + table + "\t" + properties.getNumEntries() + "\t" + Files.size(file));
                }
            }
        }
    }
}
