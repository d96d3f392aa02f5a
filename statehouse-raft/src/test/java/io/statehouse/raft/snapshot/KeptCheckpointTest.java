package io.statehouse.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.StateCopy;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptCheckpointTest {
    private static final long INDEX = 7;

    @TempDir
    Path root;

    @Test
    void anInterruptedTransferResumesFromTheSameFilesUntilItCompletes() throws IOException {
        var kept = new KeptCheckpoint(Duration.ofHours(1));
        interrupt(kept);
        assertThat(kept.index()).isEqualTo(INDEX);

        try (StateCopy resumed = Objects.requireNonNull(kept.resume(INDEX + 1))) {
            kept.begin(resumed);
            assertThat(resumed.next(10)).extracting(StateCopy.Piece::file).isEqualTo("a");
            kept.end(resumed, true);
        }

        assertThat(root).isEmptyDirectory();
        assertThat(kept.index()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aCheckpointThatTheLogNoLongerContinuesIsNotResumed() throws IOException {
        try (var kept = new KeptCheckpoint(Duration.ofHours(1))) {
            interrupt(kept);

            assertThat(kept.resume(INDEX + 2)).isNull();
        }
    }

    @Test
    void aCheckpointThatNobodyResumesIsDeleted() throws IOException {
        interrupt(new KeptCheckpoint(Duration.ofMillis(10)));

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(root).isEmptyDirectory());
    }

    private void interrupt(KeptCheckpoint kept) throws IOException {
        Path files = Files.createDirectory(root.resolve("checkpoint-1"));
        Files.writeString(files.resolve("a"), "first");
        try (var copy = StateCopy.of(files, Applied.NOTHING.at(new LogPosition(1, INDEX)), file -> {})) {
            kept.begin(copy);
            kept.end(copy, false);
        }
    }
}
