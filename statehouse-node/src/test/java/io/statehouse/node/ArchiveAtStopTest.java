package io.statehouse.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.statehouse.node.config.Setting;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.raft.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node that stops long before its next upload is due. */
@Tag("cluster")
class ArchiveAtStopTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    @Test
    void commitOfEachShortRunCanBeRestored() {
        for (int run = 1; run <= 2; run++) {
            assertThat(commitAndStop("6h")).isEmpty();

            assertThat(restore("--data-dir", directory.resolve("new" + run).toString(), "--node-id", "n1"))
                    .contains("up to commit_ts " + run + " ");
        }
        assertThat(restore("--list")).contains("1 base");
    }

    @Test
    void shortRunsStillTakeTheBaseThatIsDue() {
        assertThat(commitAndStop("6h")).isEmpty();
        Instant due = Instant.now().plusSeconds(2);
        await().atMost(TIMEOUT).until(() -> Instant.now().isAfter(due));

        assertThat(commitAndStop("1s")).isEmpty();

        assertThat(restore("--list")).containsPattern("\\d bases");
    }

    @Test
    void failingArchiveGivesAWarningWithTheCause() throws IOException {
        Files.writeString(directory.resolve("archive"), "not a directory");

        assertThat(commitAndStop("6h"))
                .singleElement()
                .asString()
                .contains("before its last commits reached the archive " + directory.resolve("archive"))
                .doesNotContain("in time");
    }

    /** Returns the warnings of the stop. */
    private List<String> commitAndStop(String baseInterval) {
        List<String> warnings = new ArrayList<>();
        try (TestNode node = TestNode.start(Map.of(
                Setting.USE_MEMORY,
                "false",
                Setting.INIT,
                "true",
                Setting.DATA_DIR,
                directory.resolve("data").toString(),
                Setting.RAFT_ADDR,
                "127.0.0.1:" + FreePorts.of(1).getFirst(),
                Setting.ARCHIVE_URL,
                directory.resolve("archive").toString(),
                Setting.ARCHIVE_INTERVAL,
                "1h",
                Setting.ARCHIVE_BASE_INTERVAL,
                baseInterval))) {
            await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).until(node.node()::isReady);
            commit(node);
            node.node().close(TIMEOUT, warnings::add);
        }
        return warnings;
    }

    private static void commit(TestNode node) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
        try {
            var put = TransactionOperation.newBuilder()
                    .setAgentId("job")
                    .setKey("run")
                    .setJson(ByteString.copyFromUtf8("1"));
            var _ = StatehouseServiceGrpc.newBlockingStub(channel)
                    .commit(CommitRequest.newBuilder()
                            .setTxnId(UUID.randomUUID().toString())
                            .setTransaction(Transaction.newBuilder().addOperations(put))
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }

    private String restore(String... flags) {
        List<String> words =
                new ArrayList<>(List.of("restore", directory.resolve("archive").toString()));
        words.addAll(List.of(flags));
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        var _ = new NodeMain(stream, stream).run(words.toArray(String[]::new), Map.of());
        return output.toString(UTF_8);
    }
}
