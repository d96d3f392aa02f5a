package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.client.ArchiveStatus;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.SeaweedFs;
import io.statehouse.cluster.Shell;
import io.statehouse.cluster.SingleNode;
import io.statehouse.cluster.fault.BucketProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the disaster-recovery guide against a real S3 server, and stalls that server. */
@Tag("cluster")
class ArchiveCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ARCHIVE_REFUSED = 68;

    @TempDir
    private static Path directory;

    private static SeaweedFs bucket;

    @BeforeAll
    static void start() {
        assumeTrue(SeaweedFs.obstacle().isEmpty(), SeaweedFs::obstacle);
        bucket = SeaweedFs.start(directory.resolve("s3"));
    }

    @AfterAll
    static void stop() {
        if (bucket != null) {
            bucket.close();
        }
    }

    private static Runbook runbook(Map<String, String> environment) {
        Runbook runbook = Runbook.in(directory).with("NODE", "n1");
        for (var variable : environment.entrySet()) {
            runbook = runbook.with(variable.getKey(), variable.getValue());
        }
        return runbook;
    }

    private static String succeeds(Runbook runbook, String block) throws Exception {
        Runbook.Ran ran = runbook.run(block);
        assertThat(ran.output()).doesNotContain("(exit status");
        return ran.output();
    }

    @Test
    void anEncryptedArchiveIsDrilledAndRestoredToATime() throws Exception {
        Map<String, String> environment = bucket.archivingTo("prod");
        environment.put("STATEHOUSE_ARCHIVE_KEY_FILE", keyFile("ab").toString());
        Runbook runbook = runbook(environment).with("URL", SeaweedFs.url("prod"));
        try (var node = SingleNode.in(directory.resolve("prod"), environment).found();
                var client = node.client()) {
            client.admin().syncArchive();
            client.put("ada", "plan", Json.of("before"));
            runbook = runbook.with("TIME", client.admin().logTime())
                    .with("STATEHOUSE_ADDRESS", node.node().api());
            Await.pause(Duration.ofMillis(10));
            client.put("ada", "plan", Json.of("after"));
            assertThat(runbook.patiently().shows("archive-status").output()).doesNotContain("(exit status");

            String drilled = succeeds(runbook.with("SCRATCH", directory.resolve("scratch")), "archive-drill");
            Runbook.assertExcerpt("archive-drill", drilled);
            assertThat(drilled).doesNotContain("Warning");
            assertThat(bucket.list("prod").keySet()).anyMatch(name -> name.contains("/drills/"));
            Await.until(
                    "the leader sees the drill",
                    TIMEOUT,
                    () -> client.admin().archiveStatus().lastDrill() != null);
        }

        Path restored = directory.resolve("restored");
        runbook = runbook.with("DATA", "restored/n1");
        Runbook.Ran refused =
                runbook.with("STATEHOUSE_ARCHIVE_KEY_FILE", keyFile("cd")).run("archive-restore");
        assertThat(refused.status()).as(refused.output()).isEqualTo(ARCHIVE_REFUSED);
        assertThat(restored.resolve("n1")).doesNotExist();
        Runbook.assertExcerpt("archive-restore", succeeds(runbook, "archive-restore"));
        assertPlan(restored, "before");
    }

    private static Path keyFile(String octet) throws IOException {
        return Files.writeString(directory.resolve("keys-" + octet), octet.repeat(32) + "\n");
    }

    private static void assertPlan(Path home, String plan) {
        try (var node = SingleNode.in(home, Map.of()).found();
                var client = node.client()) {
            assertThat(client.get("ada", "plan").value()).isEqualTo(Json.of(plan));
        }
    }

    @Test
    void aStandbyFollowsAndIsPromoted() throws Exception {
        Path standby = directory.resolve("standby");
        Runbook runbook = runbook(bucket.environment())
                .with("URL", SeaweedFs.url("primary"))
                .with("DATA", standby.resolve("n1"));
        try (var node = SingleNode.in(directory.resolve("primary"), bucket.archivingTo("primary"))
                        .found();
                var client = node.client()) {
            client.put("ada", "plan", Json.of("first"));
            client.admin().syncArchive();
            Runbook.assertExcerpt("standby-follow", followAndTerminate(runbook, 1));

            client.put("ada", "plan", Json.of("second"));
            client.admin().syncArchive();
            assertThat(followAndTerminate(runbook, 2)).doesNotContain("Downloading");
        }
        assertThat(succeeds(runbook, "standby-promote")).contains("up to commit_ts 2 ");
        assertPlan(standby, "second");
    }

    /** Runs a standby until it has reached a commit, stops it with SIGTERM, and returns its output. */
    private static String followAndTerminate(Runbook runbook, long commitTs) throws Exception {
        Typed following = runbook.start("standby-follow");
        try {
            Await.until(
                    "the standby follows", TIMEOUT, () -> following.hasPrinted("Following at commit_ts " + commitTs));
        } finally {
            following.process().descendants().forEach(ProcessHandle::destroy);
        }
        String output = String.join("\n", following.outputs().getFirst());
        assertThat(output)
                .contains("Stopping at commit_ts " + commitTs, "(exit status 143)")
                .doesNotContain("Warning");
        return output;
    }

    @Test
    void aStalledBucketIsReportedAndDoesNotStopCommits() throws Exception {
        try (var proxy = new BucketProxy(bucket);
                var node = SingleNode.in(directory.resolve("stalled"), proxy.archivingTo("stalled"))
                        .found();
                var client = node.client()) {
            client.put("ada", "plan", Json.of(0));
            client.admin().syncArchive();

            proxy.stall();
            Await.until("the archive fails and is a minute behind", TIMEOUT, () -> commitAndCheck(client));

            assertThat(node.node().isReady()).isTrue();
            assertThatThrownBy(() ->
                            client.withTimeout(Duration.ofSeconds(5)).admin().syncArchive())
                    .isInstanceOf(StatehouseException.Unavailable.class)
                    .hasMessageContainingAll("did not catch up", "did not respond in time");
            List<List<String>> printed = Typed.in(
                            directory,
                            Map.of("STATEHOUSE_ADDRESS", node.node().api()),
                            List.of("statehousectl archive status", "statehousectl doctor"))
                    .outputs();
            assertThat(printed.getFirst())
                    .anyMatch(line -> line.matches("Failing: .*did not respond in time"))
                    .anyMatch(line -> line.startsWith("Archived: commit_ts 1, "));
            assertThat(printed.getLast())
                    .anyMatch(line -> line.startsWith("CRITICAL n1 archive: commits of the last "))
                    .contains("(exit status 3)");
            assertThat(metric(node, "lag_seconds")).isGreaterThan(60);
            assertThat(metric(node, "failing")).isEqualTo(1);
            assertThat(metric(node, "failures_total")).isPositive();

            proxy.resume();

            long last = client.put("ada", "plan", Json.of(1)).commitTs();
            ArchiveStatus status = client.admin().syncArchive();
            assertThat(status.archivedCommitTs()).isEqualTo(last);
            assertThat(status.gaps()).isZero();
            Await.until("the failure is cleared", TIMEOUT, () -> metric(node, "failing") == 0);
            assertThat(metric(node, "sent_bytes_total")).isPositive();
            assertThat(metric(node, "base_timestamp_seconds")).isPositive();
        }
    }

    private static boolean commitAndCheck(StatehouseClient client) {
        client.put("ada", "plan", Json.of(System.nanoTime()));
        ArchiveStatus status = client.admin().archiveStatus();
        return !status.failure().isEmpty() && status.lag().toSeconds() > 60;
    }

    private static double metric(SingleNode node, String name) {
        String prefix = "statehouse_archive_" + name + " ";
        return Shell.run(
                        "curl",
                        "--silent",
                        "--fail",
                        "http://127.0.0.1:" + node.node().httpPort() + "/metrics")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }
}
