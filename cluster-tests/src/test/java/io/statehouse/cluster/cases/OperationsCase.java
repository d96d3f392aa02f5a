package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual shows what its commands print to whoever operates a cluster, and to its directories when it is stopped. */
@Tag("cluster")
class OperationsCase {
    private static final int PUTS = 3;
    private static final int IDENTITY_REFUSED = 65;
    private static final int REMOVED = 69;

    /** Where its end hung and its guard ended it (docs/design/disk.md). */
    private static final int GUARDED = 137;

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final Duration CLOCK_TICK = Duration.ofMillis(20);

    @TempDir
    private Path directory;

    private Runbook runbook;

    @BeforeEach
    void open() {
        runbook = Runbook.in(directory);
    }

    private void shows(String id) throws Exception {
        var _ = runbook.shows(id);
    }

    private static void succeeds(Runbook.Ran ran, String output) {
        assertThat(ran.status()).as(ran.output()).isZero();
        assertThat(ran.output()).contains(output);
    }

    @Test
    void membersComeAndGo() throws Exception {
        try (var cluster = ProcessCluster.start("OperationsCase")) {
            runbook = runbook.with("STATEHOUSE_ADDRESS", cluster.endpoints());
            try (var client = cluster.client()) {
                for (int put = 0; put < PUTS; put++) {
                    client.put("ada", "plan", Json.of(put));
                }
            }
            shows("transfer-leadership");
            cluster.awaitCaughtUp();
            var unused = runbook.patiently().shows("members");
            unused = runbook.patiently().shows("doctor-healthy");
            succeeds(runbook.type("statehousectl cluster snapshot"), "n3 took a snapshot at commit_ts 3");
            boundsAndRetention();
            losesItsDisk(cluster.node("n2"));
            cluster.awaitReady();
            leavesAndComesBack(cluster.node("n3"));
            cluster.awaitReady();
            isReplacedByAnother(cluster.node("n2"));
        }
    }

    private void boundsAndRetention() throws Exception {
        shows("set-quota");
        Await.until("what the namespace holds is counted", SOON, () -> quota().contains("Bytes: 0 of 536870912"));
        shows("set-retention");
    }

    private String quota() {
        try {
            return runbook.type("statehousectl quota get scratch").output();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void losesItsDisk(NodeProcess node) throws Exception {
        node.kill();
        var unused = runbook.patiently().shows("doctor-node-down");
        node.wipe();
        // Even when told that it may found a cluster, as in a container that always is.
        node.start(true);
        assertThat(node.awaitExit(SOON)).isEqualTo(IDENTITY_REFUSED);
        node.startJoining();
        node.awaitListening();
        shows("replace-lost-disk");
        shows("transfer-leadership");
        unused = runbook.patiently().shows("members");
    }

    private void leavesAndComesBack(NodeProcess node) throws Exception {
        runbook = runbook.with("RAFT", node.raftAddress()).with("API", node.api());
        shows("remove-member");
        assertThat(node.awaitExit(SOON)).isIn(REMOVED, GUARDED);
        node.wipe();
        node.startJoining();
        node.awaitListening();
        succeeds(runbook.type("statehousectl cluster add \"n3=$RAFT/$API\""), "n3 is a voter");
    }

    private void isReplacedByAnother(NodeProcess node) throws Exception {
        node.kill();
        var other = node.newcomer("n4");
        try {
            other.startJoining();
            other.awaitListening();
            runbook = runbook.with("RAFT", other.raftAddress()).with("API", other.api());
            shows("replace-by-another");
        } finally {
            if (other.isAlive()) {
                other.kill();
            }
        }
    }

    @Test
    void aFourthNodeIsAdded() throws Exception {
        try (var cluster = ProcessCluster.start("OperationsCase")) {
            var fourth = cluster.node("n3").newcomer("n4");
            String members = cluster.nodes().stream()
                    .map(node -> node.id() + "=" + node.raftAddress() + "/" + node.api())
                    .collect(Collectors.joining(","));
            runbook = runbook.with("STATEHOUSE_ADDRESS", cluster.endpoints())
                    .with("MEMBERS", members)
                    .with("RAFT", fourth.raftAddress())
                    .with("API", fourth.api())
                    .with("HTTP", "127.0.0.1:" + fourth.httpPort())
                    .with("DATA", fourth.dataDirectory())
                    .stoppingJobs();

            shows("fourth-node");
        }
    }

    @Test
    void stateIsSavedAndBeginsNewClusters() throws Exception {
        runbook = runbook.with("BACKUP", "saved").with("NODE", "n1");
        String time = "";
        try (var node = SingleNode.in(directory.resolve("old"), Map.of()).found()) {
            try (var client = node.client()) {
                for (int put = 0; put < PUTS; put++) {
                    // Each has a time of its own.
                    Await.pause(CLOCK_TICK);
                    var done = client.put("ada", "plan", Json.of(put));
                    time = put == 0 ? done.committedAt().toString() : time;
                }
            }
            var calling = runbook.with("STATEHOUSE_ADDRESS", node.node().api());
            var unused = calling.shows("backup");
            unused = calling.shows("check-backup");
            node.node().terminate();
        }
        var old = runbook;
        runbook = old.with("DATA", "old/n1").with("BACKUP", "survived");
        shows("repair-log");
        shows("salvage");
        shows("rebuild");
        runbook = old.with("DATA", "new/n1");
        shows("restore");
        runbook = old.with("DATA", "point/n1").with("COMMIT_TS", 2);
        succeeds(runbook.run("restore-to-commit"), "up to commit_ts 2 ");
        runbook = old.with("DATA", "time/n1").with("TIME", time);
        succeeds(runbook.run("restore-to-time"), "up to commit_ts 1 ");

        assertThat(directory.resolve("survived/SHA256SUMS")).exists();
        try (var node = SingleNode.in(directory.resolve("point"), Map.of()).found();
                var client = node.client()) {
            assertThat(client.get("ada", "plan").commitTs()).isEqualTo(2);
        }
    }
}
