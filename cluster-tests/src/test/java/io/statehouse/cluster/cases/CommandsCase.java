package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.ProjectRoot;
import io.statehouse.cluster.SingleNode;
import io.statehouse.statemachine.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What statehousectl prints to three real nodes: each command of a transcript is run in its place and compared. */
@Tag("cluster")
class CommandsCase {
    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";
    private static final String OPEN = "open";

    /** The id of the blocks that are for a node which asks for tokens. */
    private static final String TOKENS = "tokens";

    private static final Path TRANSCRIPTS = ProjectRoot.find().resolve("cluster-tests/src/test/resources");
    private static final Duration END_MAX = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void theShortTranscriptShowsWhatNoOtherTestDoes() throws Exception {
        var page = CommandsPage.read(TRANSCRIPTS.resolve("few-commands.md"));
        var commands = page.commands(OPEN);
        try (var cluster = ProcessCluster.start("commands")) {
            Await.until("every command is known", END_MAX, () -> levelOf(cluster) == FeatureLevel.LATEST);
            var environment = Map.of("STATEHOUSE_ADDRESS", cluster.endpoints());
            var typed = commands.stream().map(CommandsPage.Command::text).toList();

            compare(page, commands, Typed.in(directory, environment, typed).outputs());
        }
    }

    private static int levelOf(ProcessCluster cluster) {
        try (StatehouseClient client = cluster.client()) {
            return client.admin().clusterStatus().featureLevel();
        } catch (StatehouseException e) {
            return 0;
        }
    }

    /** Of the manual and of transcripts that run without processes, other tests show most of it. */
    @Tag("release")
    @Test
    void theTranscriptShowsWhatTheCommandsPrint() throws Exception {
        var page = CommandsPage.read(TRANSCRIPTS.resolve("commands.md"));
        List<CommandsPage.Command> commands = new ArrayList<>();
        List<List<String>> outputs = new ArrayList<>();
        var secured = Map.of("STATEHOUSE_AUTH", "true", "STATEHOUSE_AUTH_BOOTSTRAP", BOOTSTRAP);
        try (var cluster = ProcessCluster.start("commands");
                var other = SingleNode.in(directory.resolve("secured"), secured).found()) {
            var third = cluster.node("n3");
            var open = Map.of(
                    "STATEHOUSE_ADDRESS", cluster.endpoints(), "N3", "n3=" + third.raftAddress() + "/" + third.api());
            var closed = Map.of("STATEHOUSE_ADDRESS", other.node().api(), "STATEHOUSE_TOKEN", BOOTSTRAP);
            for (var step : page.steps()) {
                switch (step) {
                    case CommandsPage.Event event -> {
                        if (event.text().startsWith("n3")) {
                            startAnew(third);
                        } else {
                            Await.until(event.text(), END_MAX, () -> isCounted(open));
                        }
                    }
                    case CommandsPage.Command command -> {
                        commands.add(command);
                        outputs.add(run(command.text(), command.id().equals(TOKENS) ? closed : open));
                    }
                }
            }
        }
        compare(page, commands, outputs);
    }

    /** Compares what commands print with what the page shows; or writes it into the page. */
    private static void compare(CommandsPage page, List<CommandsPage.Command> commands, List<List<String>> outputs)
            throws IOException {
        if (Boolean.getBoolean(CommandsPage.RECORD)) {
            page.record(outputs);
            return;
        }
        assertThat(outputs).hasSameSizeAs(commands);
        List<String> shown = new ArrayList<>();
        List<String> printed = new ArrayList<>();
        for (int i = 0; i < outputs.size(); i++) {
            shown.add(commands.get(i).text());
            shown.addAll(commands.get(i).output());
            printed.add(commands.get(i).text());
            printed.addAll(outputs.get(i));
        }
        assertThat(Printed.constant(printed)).isEqualTo(Printed.constant(shown));
    }

    private static void startAnew(NodeProcess node) {
        if (node.isAlive()) {
            node.kill();
        }
        var _ = node.awaitExit(END_MAX);
        node.wipe();
        node.startJoining();
        node.awaitListening();
    }

    private boolean isCounted(Map<String, String> environment) {
        try {
            return run("statehousectl quota get scratch --json", environment)
                    .toString()
                    .contains("\"is_counted\":true");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** What a command prints, and its exit status unless that is 0. */
    private List<String> run(String command, Map<String, String> environment) throws IOException, InterruptedException {
        var scratch = Files.createDirectories(directory.resolve("scratch"));
        return Typed.in(scratch, environment, List.of(command)).outputs().getFirst();
    }
}
