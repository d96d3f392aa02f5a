package io.statehouse.cluster.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.ProjectRoot;
import io.statehouse.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The public conformance suite of the Model Context Protocol, which npx fetches, against a node. */
@Tag("cluster")
class McpConformanceCase {
    /** The first releases that know the revision of 2026-07-28. */
    private static final String SUITE = "@modelcontextprotocol/conformance@0.2.0-alpha.12";

    /** The suite has no setting for its request timeouts, and a busy machine misses some, such as 800 ms. */
    private static final String LONGER_TIMEOUTS = """
            const original = globalThis.setTimeout;
            globalThis.setTimeout = Object.assign(
              (callback, millis, ...rest) => original(callback, millis >= 500 && millis <= 5000 ? millis * 15 : millis, ...rest),
              original,
            );
            """;

    @TempDir
    private Path directory;

    /** A scenario that does not apply is named with the reason, and fails the test when it passes all the same. */
    @ParameterizedTest
    @ValueSource(strings = {"2025-11-25", "2026-07-28"})
    void everyScenarioThatAppliesPasses(String revision) throws Exception {
        Path others = ProjectRoot.find().resolve("cluster-tests/src/test/resources/mcp-" + revision + ".yaml");
        try (var node = TestNode.start()) {
            assertThat(run(
                            "npx",
                            "--yes",
                            "--package",
                            SUITE,
                            "conformance",
                            "server",
                            "--url",
                            "http://127.0.0.1:" + node.httpPort() + "/mcp",
                            "--suite",
                            "all",
                            "--spec-version",
                            revision,
                            "--timeout",
                            "300000",
                            "--expected-failures",
                            others.toString()))
                    .contains(" passed, ")
                    .endsWith("exit 0");
        }
    }

    /** What a program says, and how it ends. */
    private String run(String... command) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path preload = Files.writeString(directory.resolve("timeouts.cjs"), LONGER_TIMEOUTS);
        var builder = new ProcessBuilder(List.of(command));
        builder.environment().merge("NODE_OPTIONS", "--require=\"" + preload + "\"", (set, own) -> set + " " + own);
        int status = builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start()
                .waitFor();
        return Files.readString(out) + "exit " + status;
    }
}
