package io.statehouse.cluster.release;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Erasure;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TextMatch;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Shell;
import io.statehouse.node.EmbeddedStatehouse;
import io.statehouse.raft.backup.OfflineRebuild;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores the encrypted archive of a release, and completes the erasures that it wrote with {@code erasures.py}. */
@Tag("cluster")
@ParameterizedClass
@MethodSource("releases")
class ReleasedRecoveryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Fixtures release;

    @TempDir
    private Path directory;

    ReleasedRecoveryTest(Fixtures release) {
        this.release = release;
    }

    static List<Fixtures> releases() throws IOException {
        return Fixtures.with("archive.tar.gz");
    }

    @Test
    void archiveRestoresAllDataOnlyWithItsKey() throws Exception {
        assertThatThrownBy(this::restore).hasMessageContaining("no key is configured");

        Path data = restore("--archive-key-file", key());

        ReleasedFixturesTest.assertOpensWithAllData(release, data);
        assertHoldsNotesOf(data, "exported", "kept");
    }

    @Test
    void restoreToAnEarlierPointAppliesArchivedAndExportedErasures() {
        Path data = restore(
                "--archive-key-file",
                key(),
                "--to-commit-ts",
                release.property("unerased.commit"),
                "--erasures",
                release.file("erasures.jsonl").toString());

        assertHoldsNotesOf(data, "kept");
    }

    @Test
    void finishedErasureKeepsItsReceipt() {
        try (var node = EmbeddedStatehouse.at(release.unpack("stopped", directory));
                var client = connect(node)) {
            assertThat(client.erasures().list()).singleElement().satisfies(receipt -> {
                assertThat(receipt.reason()).isEqualTo("test");
                assertThat(receipt.versions()).isEqualTo(1);
                assertThat(receipt.clean()).isTrue();
            });
            assertHoldsNotesOf(node, client, "exported", "kept");
        }
    }

    @Test
    void unfinishedErasureFinishes() {
        Path data = release.unpack("erasing", directory);
        try (var state = StateMachine.open(RocksStore.open(data.resolve("state/db-1")), Limits.DEFAULT)) {
            assertThat(requireNonNull(state.erasures().find(1)).isFinished())
                    .as("the release finished the erasure before it stopped")
                    .isFalse();
        }

        try (var node = EmbeddedStatehouse.at(data);
                var client = connect(node)) {
            Erasure receipt = client.erasures().awaitClean(1, TIMEOUT);

            assertThat(receipt.clean()).isTrue();
            assertHoldsNotesOf(node, client, "archived", "exported", "kept");
        }
        assertThat(OfflineRebuild.run(data).difference()).isNull();
    }

    private String key() {
        return release.file("archive.key").toString();
    }

    private Path restore(String... flags) {
        Path archive = release.unpack("archive", directory.resolve("archive"));
        Path data = directory.resolve("data");
        var command = Distribution.assemble()
                .command(
                        "statehoused", "restore", archive.toString(), "--data-dir", data.toString(), "--node-id", "n1");
        command.command().addAll(List.of(flags));
        Shell.run(command, TIMEOUT);
        return data;
    }

    private static void assertHoldsNotesOf(Path data, String... agents) {
        try (var node = EmbeddedStatehouse.at(data);
                var client = connect(node)) {
            assertHoldsNotesOf(node, client, agents);
        }
    }

    /** Searches all history, and verifies the journal that the erasures rewrote. */
    private static void assertHoldsNotesOf(EmbeddedStatehouse node, StatehouseClient client, String... agents) {
        List<TextMatch> notes = new ArrayList<>();
        client.erasures().find("note of", notes::add, (timeline, commit, last) -> {});

        assertThat(notes).extracting(TextMatch::agentId).containsExactlyInAnyOrder(agents);
        assertThat(client.admin().verify(node.address(), 0, (done, all) -> {}).intact())
                .isTrue();
    }

    private static StatehouseClient connect(EmbeddedStatehouse node) {
        return StatehouseClient.connect(
                ClientOptions.of(node.address()).namespace("erased").callTimeout(TIMEOUT));
    }
}
