package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalCompressionTest {
    private static final int ROWS = 200;

    /** Two such rows fill a block. */
    private static final int ROW_BYTES = 8 << 10;

    @TempDir
    private Path directory;

    @Test
    void bytesThatAllRowsShareAreNotStoredInEveryBlock() throws IOException {
        byte[] shared = new byte[ROW_BYTES];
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

        assertThat(fileBytes()).isLessThan(10L * ROW_BYTES);
        try (var store = RocksStore.open(directory)) {
            assertThat(store.get(Table.JOURNAL, key(ROWS - 1))).isEqualTo(shared);
        }
    }

    private static byte[] key(long row) {
        return ByteBuffer.allocate(Long.BYTES).putLong(row).array();
    }

    private long fileBytes() throws IOException {
        long bytes = 0;
        try (var files = Files.newDirectoryStream(directory, "*.sst")) {
            for (Path file : files) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }
}
