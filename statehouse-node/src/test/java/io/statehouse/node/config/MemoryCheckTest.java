package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node refuses memory settings with which it would be killed, or that it would ignore. */
class MemoryCheckTest {
    private final Properties system = new Properties();

    @Test
    void smallLimitIsRefusedWithTheMinimum() {
        MemoryCheck.require(system);
        system.setProperty("statehouse.memory.limit.mib", "512");
        system.setProperty("statehouse.memory.min.mib", "1024");
        assertThatThrownBy(() -> MemoryCheck.require(system))
                .hasMessageContainingAll("is 512 MiB", "at least 1024 MiB");
    }

    @ParameterizedTest
    @CsvSource({"0", "-1", "1g", "010"})
    void invalidSizeIsRefusedByName(String size) {
        system.setProperty("statehouse.rocksdb.cache.mib", size);
        assertThatThrownBy(() -> MemoryCheck.require(system)).hasMessageContaining("statehouse.rocksdb.cache.mib");
    }
}
