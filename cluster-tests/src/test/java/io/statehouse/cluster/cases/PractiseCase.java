package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.ProjectRoot;
import io.statehouse.cluster.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of the manual with which a newcomer practises operations, pasted as they stand there: a lost disk, a fourth node, a
 * backup that begins a new cluster.
 */
@Tag("cluster")
class PractiseCase {
    /** Some twenty programs are started one after the other, on a machine that may do much else. */
    private static final Duration PATIENCE = Duration.ofMinutes(40);

    private static final Pattern PASTED = Pattern.compile("(?ms)^```sh\n(.*?)^```$");
    private static final String REMOVAL = "./scripts/statehousectl cluster remove n4\n";

    /** What the scripts take from the environment, so that several clusters fit on one machine, and a busy one has time. */
    private static final String PLACE = """
            trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
            export STATEHOUSE_CLUSTER_DIR="$PWD/.statehouse"
            export STATEHOUSE_API_PORT=50051 STATEHOUSE_RAFT_PORT=50061 STATEHOUSE_HTTP_PORT=3030
            export STATEHOUSE_TIMEOUT=120 STATEHOUSE_READY_SECONDS=600
            """;

    @TempDir
    private Path directory;

    private final PagePorts ports = new PagePorts();

    @Test
    void whatIsPastedReplacesAddsAndRestoresNodes() throws Exception {
        String page = Files.readString(ProjectRoot.find().resolve("docs/getting-started.md"));
        List<String> blocks = PASTED.matcher(page.substring(page.indexOf("## First commands")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks)
                .as("where the nodes are, a lost disk, a fourth node, a backup")
                .hasSize(4);
        assertThat(page).contains("`" + REMOVAL.strip() + "`");
        Files.createSymbolicLink(
                directory.resolve("scripts"), ProjectRoot.find().resolve("scripts"));

        String printed;
        try {
            printed = paste(
                    "./scripts/cluster start\n",
                    blocks.get(0),
                    "./scripts/statehousectl put bob plan 1\n",
                    blocks.get(1),
                    blocks.get(2),
                    REMOVAL,
                    // For the processes of both nodes: one is ready, the other has ended.
                    "wait\n",
                    blocks.get(3),
                    "./scripts/statehousectl get bob plan\n");
        } finally {
            var _ = paste("./scripts/cluster wipe\n");
        }

        assertThat(printed)
                .contains(
                        "n2 is a voter with a new disk",
                        "n4 is a voter",
                        "n4 is removed from the cluster",
                        "Restored n3",
                        "Value: 1");
    }

    /** The first command that fails ends it. */
    private String paste(String... commands) {
        var shell = Distribution.assemble().command("cluster");
        shell.environment().put("STATEHOUSE_JVM_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        shell.command("bash", "-e", "-c", ports.moved(PLACE + String.join("", commands)))
                .directory(directory.toFile());
        return Shell.run(shell, PATIENCE);
    }
}
