package io.statehouse.springai;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.TokenGrant;
import io.statehouse.node.NodeMain;
import io.statehouse.node.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills a worker with SIGKILL at each crash point, and then the leader of a cluster that requires tokens. */
@Tag("cluster")
@Timeout(600)
class KilledWorkerTest {
    private static final String BOOTSTRAP = "b".repeat(40);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int NODES = 3;

    private final Map<String, Process> processes = new HashMap<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stopProcesses() throws InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void retryPaysOnceAndRecordsTheEventsOfACleanRun() throws Exception {
        String addresses = startCluster();
        ClientOptions options = ClientOptions.of(addresses).namespace("shop").callTimeout(TIMEOUT);
        var root = new AtomicReference<String>();
        try (var bootstrap = StatehouseClient.connect(options.access(Access.OPEN.token(BOOTSTRAP)))) {
            await(() -> tryCreateRootToken(bootstrap, root));
        }
        awaitAccepted(addresses, Objects.requireNonNull(root.get()));
        try (var admin =
                StatehouseClient.connect(options.access(Access.OPEN.token(Objects.requireNonNull(root.get()))))) {
            String token = admin.access().createToken("worker", List.of(new TokenGrant("writer", "shop")));
            awaitAccepted(addresses, token);
            Map<String, String> environment = Map.of(
                    "STATEHOUSE_ADDRESS",
                    addresses,
                    "STATEHOUSE_NAMESPACE",
                    "shop",
                    "STATEHOUSE_TOKEN",
                    token,
                    "STATEHOUSE_TIMEOUT",
                    "120");
            start("worker", environment, RefundWorker.class, folder.toString());
            await(() -> Stream.of(RefundWorker.Point.values())
                    .allMatch(point -> Files.exists(folder.resolve("reached-" + point))));

            kill("worker");
            kill(admin.admin().clusterStatus().leaderId());

            try (var client = StatehouseClient.connect(options.access(Access.OPEN.token(token)))) {
                var worker = new RefundWorker(client, folder, null);
                worker.converse("clean");
                for (RefundWorker.Point point : RefundWorker.Point.values()) {
                    assertThat(worker.say(point.name(), "pay " + point + " 5"))
                            .as(point.name())
                            .isEqualTo("result: \"sent\"");
                    assertThat(folder.resolve("paid-" + point)).hasContent("5");
                    assertThat(StatehouseRunsTest.types(client, point.name()))
                            .as(point.name())
                            .hasSize(10)
                            .isEqualTo(StatehouseRunsTest.types(client, "clean"));
                }
            }
        }
    }

    /** A new cluster refuses tokens until its members have agreed on a feature level. */
    private static boolean tryCreateRootToken(StatehouseClient bootstrap, AtomicReference<String> token) {
        try {
            token.set(
                    bootstrap.access().createToken("root-" + System.nanoTime(), List.of(TokenGrant.parse("admin:*"))));
            return true;
        } catch (StatehouseException notYet) {
            return false;
        }
    }

    /** A follower accepts a new token only after it has applied its creation. */
    private void awaitAccepted(String addresses, String token) throws IOException, InterruptedException {
        for (String address : addresses.split(",", -1)) {
            var options = ClientOptions.of(address).namespace("shop").access(Access.OPEN.token(token));
            try (var client = StatehouseClient.connect(options)) {
                await(() -> canRead(client));
            }
        }
    }

    private static boolean canRead(StatehouseClient client) {
        try {
            var _ = client.get("nobody", "nothing");
            return true;
        } catch (StatehouseException notYet) {
            return false;
        }
    }

    private String startCluster() throws IOException {
        List<String> addresses = LocalPorts.free(3 * NODES, new Random()).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
        String members = IntStream.range(0, NODES)
                .mapToObj(node -> "n" + node + "=" + addresses.get(NODES + node) + "/" + addresses.get(node))
                .collect(Collectors.joining(","));
        for (int node = 0; node < NODES; node++) {
            start(
                    "n" + node,
                    Map.of("STATEHOUSE_AUTH", "true", "STATEHOUSE_AUTH_BOOTSTRAP", BOOTSTRAP),
                    NodeMain.class,
                    "--node-id=n" + node,
                    "--data-dir=" + folder.resolve("n" + node),
                    "--addr=" + addresses.get(node),
                    "--raft-addr=" + addresses.get(NODES + node),
                    "--http-addr=" + addresses.get(2 * NODES + node),
                    "--members=" + members,
                    "--init");
        }
        return String.join(",", addresses.subList(0, NODES));
    }

    private void start(String name, Map<String, String> environment, Class<?> main, String... arguments)
            throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var builder = new ProcessBuilder(
                java,
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName());
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("STATEHOUSE_"));
        builder.environment().putAll(environment);
        processes.put(
                name,
                builder.redirectErrorStream(true)
                        .redirectOutput(folder.resolve(name + ".log").toFile())
                        .start());
    }

    private void kill(String name) throws InterruptedException {
        Objects.requireNonNull(processes.get(name)).destroyForcibly().waitFor();
    }

    /** Polls a condition, and fails with the log of a process that exits meanwhile. */
    private void await(BooleanSupplier condition) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(TIMEOUT.multipliedBy(2));
            for (Map.Entry<String, Process> process : processes.entrySet()) {
                if (process.getValue().waitFor(50, TimeUnit.MILLISECONDS)) {
                    throw new AssertionError(Files.readString(folder.resolve(process.getKey() + ".log")));
                }
            }
        }
    }
}
