package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Ports;
import io.statehouse.node.NodeMain;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the order of the node's class path does not matter. */
class ClassPathTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void noClassIsInTwoJars() throws IOException {
        Set<String> seen = new HashSet<>();
        List<String> duplicates = new ArrayList<>();
        for (String jar : nodeJars()) {
            try (var zip = new ZipFile(jar)) {
                zip.stream()
                        .map(ZipEntry::getName)
                        .filter(name -> name.endsWith(".class") && !name.endsWith("module-info.class"))
                        // Ratis's third-party jar repeats these annotations, which have no code.
                        .filter(name -> !name.matches("(android/annotation|org/jspecify)/.*"))
                        .filter(name -> !seen.add(name))
                        .forEach(name -> duplicates.add(name + " in " + jar));
            }
        }

        assertThat(seen).contains("org/apache/ratis/server/raftlog/segmented/SegmentedRaftLog.class");
        assertThat(duplicates).isEmpty();
    }

    @Tag("cluster")
    @Test
    void aNodeCommitsWithItsClassPathReversed(@TempDir Path directory) throws Exception {
        int port = Ports.freeRun(3);
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        String.join(File.pathSeparator, nodeJars().reversed()),
                        NodeMain.class.getName(),
                        "--init",
                        "--data-dir=" + directory.resolve("data"),
                        "--addr=127.0.0.1:" + port,
                        "--raft-addr=127.0.0.1:" + (port + 1),
                        "--http-addr=127.0.0.1:" + (port + 2))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("node.log").toFile())
                .start();
        try (var client =
                StatehouseClient.connect(ClientOptions.of("127.0.0.1:" + port).callTimeout(TIMEOUT))) {
            Await.until("the node serves or exits", TIMEOUT, () -> !node.isAlive() || isListening(port));
            assertThat(node.isAlive())
                    .as(Files.readString(directory.resolve("node.log")))
                    .isTrue();

            client.put("ada", "plan", Json.of(1));

            assertThat(client.get("ada", "plan").value()).isEqualTo(Json.of(1));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static boolean isListening(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static List<String> nodeJars() throws IOException {
        Path lib = Distribution.assemble().jars();
        return Files.readAllLines(lib.resolve("statehoused.classpath")).stream()
                .map(jar -> lib.resolve(jar).toString())
                .toList();
    }
}
