package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
    @Test
    void theTableCacheLeavesMostDescriptorsToOthers() {
        assertThat(OpenFiles.max(1_024, false)).isEqualTo(256);
        assertThat(OpenFiles.max(1_024, true)).isEqualTo(64);
        assertThat(OpenFiles.max(64, false)).isEqualTo(20);
        assertThat(OpenFiles.max(Long.MAX_VALUE, false)).isEqualTo(16_384);
    }

    @Test
    void rocksDbGetsTheLimitAndBoundsItsManifest(@TempDir Path directory) throws IOException {
        RocksStore.open(directory).close();

        try (var files = Files.newDirectoryStream(directory, "OPTIONS-*")) {
            assertThat(files.iterator().next())
                    .content()
                    .contains("max_open_files=" + OpenFiles.max(false) + "\n", "max_manifest_file_size=1048576\n")
                    // Without this, a store with many files would rewrite its manifest at every flush.
                    .contains("max_manifest_space_amp_pct=500\n");
        }
    }
}
