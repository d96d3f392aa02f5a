package io.statehouse.statemachine.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.RandomSeed;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowCacheTest {
    /** Enough that many keys share a slot. */
    private static final int KEYS = 10_000;

    private static final List<Table> TABLES = List.of(Table.HEADS, Table.KEYS, Table.META, Table.VERSIONS);

    @Test
    void aStoreAnswersWhatWasWrittenLastWhateverItRemembers(@TempDir Path directory) {
        Random random = RandomSeed.random(RowCacheTest.class);
        try (Store rocks = RocksStore.open(directory);
                Store model = new TreeStore();
                WriteUnit first = changes(random, model);
                WriteUnit second = changes(random, model)) {
            for (WriteUnit unit : List.of(first, second)) {
                rocks.write(unit);
                model.write(unit);
                for (int number = 0; number < KEYS; number++) {
                    for (Table table : TABLES) {
                        assertThat(rocks.get(table, key(number))).isEqualTo(model.get(table, key(number)));
                    }
                }
            }
        }
    }

    @Test
    void slowReaderDoesNotCacheADeletedRow() {
        try (Store store = new TreeStore();
                WriteUnit put = new WriteUnit(store);
                WriteUnit delete = new WriteUnit(store)) {
            put.put(Table.HEADS, key(1), key(2));
            store.write(put);
            delete.delete(Table.HEADS, key(1));
            var cache = new AtomicReference<RowCache>();
            cache.set(new RowCache((table, key) -> {
                byte[] value = store.get(table, key);
                cache.get().beforeWrite(delete);
                store.write(delete);
                cache.get().afterWrite(delete);
                return value;
            }));

            assertThat(cache.get().get(Table.HEADS, key(1))).isEqualTo(key(2));
            assertThat(cache.get().get(Table.HEADS, key(1))).isNull();
        }
    }

    /** A reader that finds rows erased must also find the floor that rose in the same write. */
    @Test
    void rowIsVisibleAsSoonAsTheDatabaseHasIt() {
        try (Store store = new TreeStore();
                WriteUnit unit = new WriteUnit(store)) {
            RowCache cache = new RowCache(store::get);
            unit.put(Table.RETENTION, key(1), key(2));
            assertThat(cache.get(Table.RETENTION, key(1))).isNull();

            cache.beforeWrite(unit);
            assertThat(cache.get(Table.RETENTION, key(1))).isNull();
            store.write(unit);

            assertThat(cache.get(Table.RETENTION, key(1))).isEqualTo(key(2));
        }
    }

    private static WriteUnit changes(Random random, Store beneath) {
        WriteUnit unit = new WriteUnit(beneath);
        for (int change = 0; change < 2 * KEYS; change++) {
            Table table = TABLES.get(random.nextInt(TABLES.size()));
            if (random.nextInt(4) == 0) {
                unit.delete(table, key(random.nextInt(KEYS)));
            } else {
                unit.put(
                        table,
                        key(random.nextInt(KEYS)),
                        Long.toString(random.nextLong()).getBytes(UTF_8));
            }
        }
        return unit;
    }

    /** Some are too long to be remembered. */
    private static byte[] key(int number) {
        return ("k".repeat(number % 300) + number).getBytes(UTF_8);
    }
}
