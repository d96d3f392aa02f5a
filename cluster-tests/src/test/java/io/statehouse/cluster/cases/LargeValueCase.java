package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.SingleNode;
import io.statehouse.statemachine.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values of up to 64 MiB: beside small commits, through the death of leaders, an upgrade and an export. */
@Tag("cluster")
class LargeValueCase {
    private static final int LARGEST = 64 << 20;
    private static final int LARGE = 5 << 20;
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Json SMALL = Json.of("x".repeat(256));

    /** Commits of one caller while the rest of a value is written; were they to wait for it, there would be one. */
    private static final int SMALL_MIN = 5;

    private static final int DEATHS = 2;

    @TempDir
    Path directory;

    @Test
    void smallCommitsDoNotWaitForTheLargestValuesAndLeadersMayDie() throws Exception {
        try (var cluster = ProcessCluster.start("LargeValueCase", Map.of());
                var client = cluster.client();
                var other = cluster.client()) {
            awaitLevel(client);
            Json largest = LargeValues.value(LARGEST, 1);
            var writing =
                    CompletableFuture.supplyAsync(() -> other.withTimeout(SOON).put("ada", "largest", largest));
            Await.until(
                    "a part of it is written",
                    SOON,
                    () -> writing.isDone() || logBytes(cluster.awaitLeader()) > LARGEST / 4);
            int small = 0;
            while (!writing.isDone()) {
                client.put("writer", "k", SMALL);
                small++;
            }
            assertThat(writing.join().commitTs()).isPositive();
            assertThat(small).as("commits beside one large value").isGreaterThan(SMALL_MIN);

            Json large = LargeValues.value(LARGE, 2);
            for (int death = 0; death < DEATHS; death++) {
                NodeProcess leader = cluster.awaitLeader();
                leader.kill();
                Commit commit =
                        Commit.builder().id("t-" + death).put("ada", "k", large).build();
                CommitResult first = client.withTimeout(SOON).commit(commit);
                assertThat(client.commit(commit).commitTs()).isEqualTo(first.commitTs());
                leader.start(false);
                Await.until(leader.id() + " is ready", SOON, leader::isReady);
            }
            assertThat(client.get("ada", "largest").require().text()).isEqualTo(largest.text());
            assertThat(client.get("ada", "k").require().text()).isEqualTo(large.text());
            for (NodeProcess node : cluster.nodes()) {
                assertThat(client.admin()
                                .verify(node.api(), 1, (verified, target) -> {})
                                .reason())
                        .isEmpty();
            }
        }
    }

    /** Some megabytes of it are reserved before they are written. */
    private static long logBytes(NodeProcess node) {
        try (var files = Files.walk(node.dataDirectory().resolve("raft"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException | UncheckedIOException e) {
            // A file was replaced between two looks.
            return 0;
        }
    }

    private static void awaitLevel(StatehouseClient client) {
        Await.until(
                "large values are taken",
                SOON,
                () -> client.admin().clusterStatus().featureLevel() >= FeatureLevel.LARGE_VALUES);
    }

    @Test
    void aClusterTakesThemWhenAllItsMembersKnowThem() throws Exception {
        Path settings = Files.writeString(directory.resolve("statehouse.conf"), "feature.level.max=7\n");
        try (var node = SingleNode.in(directory.resolve("node"), Map.of("STATEHOUSE_CONFIG", settings.toString()))
                        .found();
                var client = node.client()) {
            Json value = LargeValues.value(LARGE, 1);
            assertThatThrownBy(() -> client.put("ada", "k", value))
                    .isInstanceOfSatisfying(StatehouseException.Refused.class, refused -> {
                        assertThat(refused.code()).isEqualTo(RefusalCode.INVALID_REQUEST);
                        assertThat(refused).hasMessageContaining("feature level 8");
                    });
            Files.writeString(settings, "");
            int _ = node.node().terminate();
            node.restart().awaitReady();
            awaitLevel(client);

            client.put("ada", "k", value);

            assertThat(client.get("ada", "k").require()).isEqualTo(value);
        }
    }

    @Test
    void theShellHasThemWholeInFilesAndExports() throws Exception {
        Path file = directory.resolve("value.json");
        Json value = LargeValues.value(LARGE, 7);
        Files.writeString(file, value.text() + "\n");
        try (var source = SingleNode.in(directory.resolve("source"), Map.of()).found();
                var target =
                        SingleNode.in(directory.resolve("target"), Map.of()).found();
                var client = source.client()) {
            awaitLevel(client);
            assertThat(run(source, "put", "ada", "k", "@" + file)).contains("Committed at");
            assertThat(run(source, "get", "ada", "k", "-o", file + ".back")).contains("Wrote k");
            assertThat(Path.of(file + ".back")).hasSameBinaryContentAs(file);
            client.put("ada", "k", SMALL);

            String export = directory.resolve("all.jsonl").toString();
            assertThat(run(source, "export", "--all", "-o", export)).contains("Exported 2 commits");
            assertThat(run(target, "import", export)).contains("Imported 2 commits");
            try (var other = target.client()) {
                assertThat(other.getVersion("ada", "k", 1).require()).isEqualTo(value);
                try (var replay = other.replay(ReplayQuery.of("ada"))) {
                    assertThat(replay.next().operations().get(0).value()).isEqualTo(value);
                }
            }
            assertThat(run(source, "verify")).contains("intact");
            assertThat(client.history().versions("ada", "k").stream().map(version -> version.value()))
                    .containsExactly(SMALL, value);
        }
    }

    private String run(SingleNode node, String... arguments) throws Exception {
        var all = new ArrayList<>(List.of("--address", node.node().api(), "--timeout", "60s"));
        all.addAll(List.of(arguments));
        Process process = Distribution.assemble()
                .command("statehousectl", all.toArray(String[]::new))
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
