package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TokenGrant;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.Shell;
import io.statehouse.node.BuildInfo;
import io.statehouse.statemachine.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the nodes of the last release one at a time, while its Java client and this build's client both write with a token. */
@Tag("cluster")
@Tag("alone")
class ReleaseUpgradeCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ROUNDS_PER_STEP = 20;

    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";
    private static final List<TokenGrant> APPROVER = List.of(TokenGrant.parse("approver(refund):default"));

    @TempDir
    private Path directory;

    @Test
    void rollingUpgradeLosesNoAcknowledgedWrite() throws Exception {
        Distribution released = Distribution.lastRelease();
        Distribution current = Distribution.assemble();
        try (var cluster = startWithTokens(released);
                var oldClient = new Writer("old", released, cluster);
                var newClient = new Writer("new", current, cluster)) {
            List<Writer> writers = List.of(oldClient, newClient);
            writers.forEach(Writer::awaitProgress);
            int releasedLevel = featureLevel(cluster);
            Access desk = createApprover(cluster);

            for (NodeProcess node : cluster.nodes()) {
                assertThat(version(cluster, node)).isNotEqualTo(BuildInfo.read().version());
                assertThat(featureLevel(cluster)).isEqualTo(releasedLevel);
                replace(cluster, node, current);
                assertThat(version(cluster, node)).isEqualTo(BuildInfo.read().version());
                // Old and new nodes each lead the mixed cluster.
                for (NodeProcess leader : List.of(node, cluster.nodes().getLast())) {
                    cluster.change(admin -> admin.transferLeadership(leader.id()));
                    writers.forEach(Writer::awaitProgress);
                }
            }
            Await.until("the feature level rises", TIMEOUT, () -> featureLevel(cluster) == FeatureLevel.LATEST);
            writers.forEach(Writer::awaitProgress);

            assertApproverDecidesOnEveryNode(cluster, desk);
            List<Integer> acknowledged = List.of(oldClient.stop(), newClient.stop());
            cluster.nodes().forEach(node -> assertIntact(cluster, node));
            for (Writer writer : writers) {
                int rounds = acknowledged.get(writers.indexOf(writer));
                cluster.nodes().forEach(node -> assertHasEachWriteOnce(cluster, node, writer.name, rounds));
            }
            var get = released.command(
                    "statehousectl",
                    "get",
                    "old",
                    "round/7",
                    "--json",
                    "--address",
                    cluster.endpoints(),
                    "--token-file",
                    tokenFile("writer").toString());
            assertThat(Shell.run(get, TIMEOUT)).containsPattern("\"value\": ?7\\b");
        }
    }

    private ProcessCluster startWithTokens(Distribution released) throws IOException {
        // The cluster's own clients read this file whenever they connect.
        Files.writeString(tokenFile("admin"), BOOTSTRAP);
        var settings = Map.of(
                "STATEHOUSE_AUTH",
                "true",
                "STATEHOUSE_AUTH_BOOTSTRAP",
                BOOTSTRAP,
                "STATEHOUSE_TOKEN_FILE",
                tokenFile("admin").toString());
        var cluster = ProcessCluster.start("ReleaseUpgradeCase", settings, released);
        try (StatehouseClient client = cluster.client()) {
            for (String role : List.of("writer", "admin")) {
                Files.writeString(
                        tokenFile(role),
                        client.withTimeout(TIMEOUT).access().createToken(role, List.of(new TokenGrant(role, "*"))));
            }
            Await.until(
                    "every node has the tokens",
                    TIMEOUT,
                    () -> cluster.nodes().stream().allMatch(node -> cluster.status(node) != null));
            return cluster;
        } catch (IOException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private Path tokenFile(String role) {
        return directory.resolve(role + ".token");
    }

    private static Access createApprover(ProcessCluster cluster) {
        try (StatehouseClient admin = cluster.client()) {
            return Access.OPEN.token(admin.withTimeout(TIMEOUT).access().createToken("desk", APPROVER));
        }
    }

    private static void assertApproverDecidesOnEveryNode(ProcessCluster cluster, Access desk) {
        try (StatehouseClient admin = cluster.client()) {
            for (NodeProcess node : cluster.nodes()) {
                admin.agentLayer()
                        .execute("approval.request", Map.of("id", node.id(), "action", "refund", "arguments", 1));
                cluster.awaitCaughtUp();
                try (var client = StatehouseClient.connect(
                        ClientOptions.of(node.api()).memberDiscovery(false).access(desk))) {
                    assertThat(client.agentLayer()
                                    .execute("approval.decide", Map.of("id", node.id(), "decision", "approved"))
                                    .toString())
                            .contains("\"by\":\"desk\"");
                }
            }
        }
    }

    /** The first node is killed, so that the new binary also recovers from the log of the old one. */
    private static void replace(ProcessCluster cluster, NodeProcess node, Distribution current) {
        if (cluster.numberOf(node) == 1) {
            node.kill();
        } else {
            int _ = node.terminate();
        }
        node.restartWith(current);
        node.awaitReady();
    }

    private static void assertHasEachWriteOnce(ProcessCluster cluster, NodeProcess node, String writer, int rounds) {
        try (StatehouseClient client = cluster.clientOf(node)) {
            Map<String, Json> stored = new HashMap<>();
            client.scan(Range.of(writer).prefix("round/")).forEach(entry -> stored.put(entry.key(), entry.value()));

            assertThat(stored)
                    .isEqualTo(IntStream.rangeClosed(1, rounds)
                            .boxed()
                            .collect(Collectors.toMap(round -> "round/" + round, round -> Json.of(round))));
            assertThat(client.get(writer, "last").version()).isEqualTo(rounds);
            assertThat(client.agentLayer()
                            .query("events.get_session", Map.of("id", writer))
                            .toString())
                    .contains("\"event_count\":" + rounds + ",");
            for (int round = 1; round <= rounds; round += ROUNDS_PER_STEP) {
                assertThat(client.agentLayer()
                                .tools("checker")
                                .once(writer, Json.of(round), () -> Json.of("ran again")))
                        .isEqualTo(Json.of("done"));
            }
        }
    }

    private static void assertIntact(ProcessCluster cluster, NodeProcess node) {
        try (StatehouseClient client = cluster.clientOf(node)) {
            assertThat(client.withTimeout(TIMEOUT)
                            .admin()
                            .verify(node.api(), 0, (done, all) -> {})
                            .intact())
                    .isTrue();
        }
    }

    private static int featureLevel(ProcessCluster cluster) {
        return Await.value("a leader", TIMEOUT, cluster::leaderStatus).featureLevel();
    }

    private static String version(ProcessCluster cluster, NodeProcess node) {
        try (StatehouseClient client = cluster.clientOf(node)) {
            return client.version().version();
        }
    }

    /** A process that runs {@link UpgradeLoad} with the client of a distribution. */
    private final class Writer implements AutoCloseable {
        private final String name;
        private final Path output;
        private final Path stopFile;
        private final Process process;

        Writer(String name, Distribution client, ProcessCluster cluster) throws IOException {
            this.name = name;
            output = directory.resolve(name + ".out");
            stopFile = directory.resolve(name + ".stop");
            String classPath = Files.readAllLines(client.jars().resolve("statehousectl.classpath")).stream()
                    .map(jar -> client.jars().resolve(jar) + ":")
                    .collect(Collectors.joining(
                            "",
                            "",
                            Path.of("target/test-classes").toAbsolutePath().toString()));
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var builder = new ProcessBuilder(
                            java,
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            classPath,
                            UpgradeLoad.class.getName(),
                            cluster.endpoints(),
                            name,
                            stopFile.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment()
                    .put("STATEHOUSE_TOKEN_FILE", tokenFile("writer").toString());
            process = builder.start();
        }

        void awaitProgress() {
            int target = acknowledged() + ROUNDS_PER_STEP;
            Await.until("the " + name + " client makes progress", TIMEOUT, () -> {
                assertThat(process.isAlive()).as(this::printed).isTrue();
                return acknowledged() >= target;
            });
        }

        /** Returns the number of acknowledged rounds. */
        int stop() throws IOException, InterruptedException {
            Files.createFile(stopFile);
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(this::printed).isZero();
            return acknowledged();
        }

        private int acknowledged() {
            return (int) printed()
                    .lines()
                    .filter(line -> line.startsWith(UpgradeLoad.ACKNOWLEDGED))
                    .count();
        }

        private String printed() {
            return Io.read(() -> Files.readString(output));
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
