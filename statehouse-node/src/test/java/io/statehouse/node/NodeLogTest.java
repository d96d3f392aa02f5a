package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLogTest {
    /** The first logger decides how a process logs, so none may be made before the node has said how. */
    @Test
    void aNodeLogsAsItIsSetUpToFromItsFirstLineOn(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("node.log");
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NodeMain.class.getName(),
                        "--use-memory",
                        "--addr",
                        "127.0.0.1:0",
                        "--http-addr",
                        "127.0.0.1:0")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(log).contains("\n"));

            assertThat(Files.readString(log).lines().findFirst().orElseThrow())
                    .matches("[-0-9]+T[:.0-9]+Z INFO  NodeMain statehoused starting version=.*");
        } finally {
            int _ = node.destroyForcibly().waitFor();
        }
    }
}
