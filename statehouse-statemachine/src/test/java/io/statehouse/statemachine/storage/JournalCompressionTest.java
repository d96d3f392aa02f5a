package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.statehouse.statemachine.StoreFailedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalCompressionTest {
    private static final int ROWS = 200;

    /** Two such rows fill a block. */
    private static final int ROW_BYTES = 8 << 10;

    @TempDir
    private Path directory;

    private final byte[] shared = new byte[ROW_BYTES];
    private Path file;

    @BeforeEach
    void writeEqualRows() throws IOException {
        new Random(1).nextBytes(shared);
        try (var store = RocksStore.open(directory)) {
            try (var unit = new WriteUnit(store)) {
                for (int row = 0; row < ROWS; row++) {
                    unit.put(Table.JOURNAL, key(row), shared);
                }
                store.write(unit);
            }
            store.flush();
            assertThat(store.scrub(Map.of(Table.JOURNAL, List.of(KeyRange.all())))
                            .compact())
                    .isTrue();
        }
        try (var files = Files.list(directory)) {
            file = files.filter(one -> one.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void bytesThatAllRowsShareAreNotStoredInEveryBlock() throws IOException {
        assertThat(Files.size(file)).isLessThan(10L * ROW_BYTES);
        assertThat(readLastRow()).isEqualTo(shared);
    }

    @Test
    void damagedDictionaryIsDetected() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        // The blocks only refer to the dictionary, so it has the only copy.
        int at = new String(bytes, StandardCharsets.ISO_8859_1)
                .indexOf(new String(shared, 0, 32, StandardCharsets.ISO_8859_1));
        bytes[at] ^= 1;
        Files.write(file, bytes);

        assertThatExceptionOfType(StoreFailedException.class).isThrownBy(() -> RocksStore.verifyFile(file));
        assertThatExceptionOfType(StoreFailedException.class).isThrownBy(this::readLastRow);
    }

    private byte @Nullable [] readLastRow() {
        try (var store = RocksStore.open(directory)) {
            return store.get(Table.JOURNAL, key(ROWS - 1));
        }
    }

    private static byte[] key(long row) {
        return ByteBuffer.allocate(Long.BYTES).putLong(row).array();
    }
}
