package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.SingleNode;
import io.statehouse.raft.backup.Restore;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TinyFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store with the file count that earlier releases reached after two quiet days starts, is backed up, and heals. */
@Tag("release")
class ManyFilesCase {
    private static final int FILES = 100_000;
    private static final int KEYS_PER_COMMIT = 1_000;
    private static final Duration LONG = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    @Test
    void aStoreWithMoreThanAHundredThousandFilesStartsIsBackedUpAndHeals() throws IOException {
        try (var single = SingleNode.in(directory.resolve("node"), Map.of()).found()) {
            long last = putKeys(single);
            single.node().terminate();
            Path database = single.node().dataDirectory().resolve("state/db-1");
            TinyFiles.split(database, Table.KEYS, Table.HEADS);
            assertThat(files(database)).isGreaterThan(FILES);

            single.restart();
            Await.until("the node is ready", LONG, single.node()::isReady);
            try (var client = single.client(LONG)) {
                client.admin().backup(single.node().api(), directory.resolve("backup"), (done, all) -> {});
            }

            Await.until("the files are merged", LONG, () -> files(database) < 200);
            assertThat(Restore.run(directory.resolve("backup"), directory.resolve("restored"), "n1")
                            .at()
                            .value())
                    .isEqualTo(last);
            assertThat(single.node().isAlive()).isTrue();
        }
    }

    private static long putKeys(SingleNode single) {
        long last = 0;
        try (var client = single.client(LONG)) {
            for (int first = 0; first <= FILES; first += KEYS_PER_COMMIT) {
                var commit = Commit.builder();
                for (int key = first; key < first + KEYS_PER_COMMIT; key++) {
                    commit.put("ada", "key/" + key, Json.EMPTY_OBJECT);
                }
                last = client.commit(commit.build()).commitTs();
            }
        }
        return last;
    }

    private static int files(Path database) {
        return Objects.requireNonNull(database.toFile().list()).length;
    }
}
