package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.SeaweedFs;
import io.statehouse.cluster.Seed;
import io.statehouse.cluster.Shell;
import io.statehouse.raft.archive.ArchiveKeys;
import io.statehouse.raft.archive.ObjectStore;
import io.statehouse.raft.backup.ArchiveRestore;
import io.statehouse.raft.backup.ArchiveSource;
import io.statehouse.raft.backup.Restore;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.backup.Salvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Destroys all three disks under load and restores the cluster from its bucket. Each round destroys the previous round's result. */
@Tag("cluster")
class DisasterCase {
    private static final int ROUNDS = Integer.getInteger("statehouse.rounds", 2);
    private static final String PREFIX = "prod";
    private static final Duration BETWEEN_POLLS = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration BETWEEN_COMMITS = Duration.ofMillis(10);
    private static final Pattern POINT = Pattern.compile("--point (\\S+),");

    @TempDir
    private Path directory;

    @Test
    void theRestoredClusterHasTheSameChainAndEveryCommitReportedAsArchived() throws IOException {
        assumeTrue(SeaweedFs.obstacle().isEmpty(), SeaweedFs::obstacle);
        var random = Seed.of("DisasterCase").random(0);
        try (var bucket = SeaweedFs.start(directory.resolve("s3"));
                var cluster = ProcessCluster.start("DisasterCase", bucket.archivingTo(PREFIX))) {
            for (int round = 1; round <= ROUNDS; round++) {
                // The kill falls anywhere between two uploads.
                Duration load = Duration.ofMillis(2_500 + random.nextInt(2_000));
                destroyAndRestore(cluster, bucket, load, round);
            }
        }
    }

    private void destroyAndRestore(ProcessCluster cluster, SeaweedFs bucket, Duration load, int round)
            throws IOException {
        String clusterId = awaitFirstBase(cluster);
        NavigableMap<Long, Long> acknowledgedNanos = new ConcurrentSkipListMap<>();
        long archived;
        long killedNanos;
        try (var client = cluster.client()) {
            archived = writeUntilArchived(client, acknowledgedNanos);
            write(client, load, acknowledgedNanos);
            cluster.killAll();
            killedNanos = System.nanoTime();
        }
        Path witness = Files.createDirectory(directory.resolve("witness"));
        Path original = copyLongestHistory(cluster, witness);
        cluster.nodes().forEach(NodeProcess::wipe);
        assertThat(bucket.list(PREFIX + "/" + clusterId).keySet())
                .anyMatch(name -> name.startsWith("bases/"))
                .anyMatch(name -> name.startsWith("log/"));

        RestorePoint.Exact point = restore(cluster, bucket, clusterId);
        cluster.startAll();
        cluster.awaitReady();

        var expected = Restore.run(original, witness.resolve("data"), "n1", new RestorePoint.AtCommit(point.at()));
        long last = point.at().value();
        assertChainOnEveryNode(
                cluster, last, HexFormat.of().formatHex(expected.holds().chainHash()));
        var lost = acknowledgedNanos.tailMap(last, false).values();
        Duration loss =
                Duration.ofNanos(killedNanos - lost.stream().min(Long::compare).orElse(killedNanos));
        System.out.println("round " + round + ": restored commit_ts " + last + "; lost " + lost.size() + " of "
                + acknowledgedNanos.size() + " commits, " + loss.toMillis() + " ms");
        // The loss depends on the machine's speed, so it is reported and not asserted.
        assertThat(last).isGreaterThanOrEqualTo(archived);
        Shell.delete(witness);
    }

    /** Returns a backup that serves only to compute the expected chain hash. No node or archive restore reads it. */
    private static Path copyLongestHistory(ProcessCluster cluster, Path witness) {
        return cluster.nodes().stream()
                .map(node -> Salvage.run(node.dataDirectory(), witness.resolve(node.id())))
                .max(Comparator.comparingLong(
                                (Salvage.Saved saved) -> saved.last().term())
                        .thenComparingLong(saved -> saved.last().index()))
                .map(saved -> witness.resolve(saved.nodeId()))
                .orElseThrow();
    }

    /** Asks a follower, which must forward both calls. Returns the cluster's id. */
    private static String awaitFirstBase(ProcessCluster cluster) {
        try (var client = cluster.clientOf(cluster.awaitFollower())) {
            var admin = client.withTimeout(TIMEOUT).admin();
            assertThat(admin.syncArchive().lastBase()).isNotNull();
            assertThat(admin.archiveStatus().windows()).hasSize(1);
            return admin.clusterStatus().clusterId();
        }
    }

    /** Writes until the archive has some of the writes without a sync. Returns the last commit that it reports. */
    private static long writeUntilArchived(StatehouseClient client, NavigableMap<Long, Long> acknowledgedNanos) {
        var admin = client.withTimeout(TIMEOUT).admin();
        long began = System.nanoTime();
        while (true) {
            write(client, BETWEEN_POLLS, acknowledgedNanos);
            long archived = admin.archiveStatus().windows().getLast().lastCommitTs();
            if (acknowledgedNanos.floorKey(archived) != null) {
                return archived;
            }
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .as("the time for which no write was archived")
                    .isLessThan(TIMEOUT);
        }
    }

    /** Commits at a fixed rate without waiting for responses, so commits are in flight when it returns. */
    private static void write(StatehouseClient client, Duration duration, NavigableMap<Long, Long> acknowledgedNanos) {
        long began = System.nanoTime();
        for (int i = 0; System.nanoTime() - began < duration.toNanos(); i++) {
            var commit = Commit.builder()
                    .put("agent-" + i % 10, "key-" + i % 100, Json.of(began + i))
                    .build();
            var _ = client.commitAsync(commit)
                    .thenAccept(result -> acknowledgedNanos.put(result.commitTs(), System.nanoTime()));
            Await.pause(BETWEEN_COMMITS);
        }
    }

    /** Restores the first member with {@code statehoused}, and the others in this JVM, which saves two JVM starts. */
    private static RestorePoint.Exact restore(ProcessCluster cluster, SeaweedFs bucket, String clusterId) {
        NodeProcess first = cluster.nodes().getFirst();
        var command = Distribution.assemble().command("statehoused", "restore", SeaweedFs.url(PREFIX));
        command.command().add("--cluster=" + clusterId);
        command.command().add("--data-dir=" + first.dataDirectory());
        command.command().add("--node-id=" + first.id());
        command.environment().putAll(bucket.environment());
        command.environment().put("STATEHOUSE_JVM_OPTS", "-Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        String output = Shell.run(command, TIMEOUT);
        Matcher printed = POINT.matcher(output);
        assertThat(printed.find()).as(output).isTrue();
        RestorePoint.Exact point = Objects.requireNonNull(RestorePoint.Exact.parse(printed.group(1)));
        try (ObjectStore store = S3StoreCase.open(bucket, PREFIX)) {
            for (NodeProcess node : cluster.nodes().subList(1, ProcessCluster.SIZE)) {
                ArchiveRestore.run(
                        new ArchiveSource(store, ArchiveKeys.NONE, clusterId),
                        new ArchiveRestore.Request(node.dataDirectory(), node.id(), point),
                        progress -> {});
            }
        }
        return point;
    }

    private static void assertChainOnEveryNode(ProcessCluster cluster, long last, String chain) {
        try (var client = cluster.client()) {
            for (NodeProcess node : cluster.nodes()) {
                var result = client.admin().verify(node.api(), 0, (done, all) -> {});
                assertThat(result.intact()).as(result.reason()).isTrue();
                assertThat(result.verifiedTs()).isEqualTo(last);
                assertThat(result.chainHash()).isEqualTo(chain);
            }
        }
    }
}
