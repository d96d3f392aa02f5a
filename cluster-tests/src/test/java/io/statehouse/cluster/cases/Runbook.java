package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs commands of the manual as they stand there, with the variables they name. */
final class Runbook {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path directory;
    private final Map<String, String> variables;
    private final List<String> shellPrefix;
    private final Duration patience;
    private final List<String> ending;

    private Runbook(
            Path directory,
            Map<String, String> variables,
            List<String> shellPrefix,
            Duration patience,
            List<String> ending) {
        this.directory = directory;
        this.variables = Map.copyOf(variables);
        this.shellPrefix = List.copyOf(shellPrefix);
        this.patience = patience;
        this.ending = List.copyOf(ending);
    }

    /** @param directory where the commands are typed */
    static Runbook in(Path directory) {
        return new Runbook(directory, Map.of(), List.of(), Duration.ZERO, List.of());
    }

    Runbook with(String name, Object value) {
        var more = new HashMap<>(variables);
        more.put(name, value.toString());
        return new Runbook(directory, more, shellPrefix, patience, ending);
    }

    /** The same in a shell that another program starts. */
    Runbook behind(String... prefix) {
        return new Runbook(directory, variables, List.of(prefix), patience, ending);
    }

    /** The same, which looks again when a busy machine shows something else. For commands that only look. */
    Runbook patiently() {
        return new Runbook(directory, variables, shellPrefix, PATIENCE, ending);
    }

    /** The same, which then stops what the commands have started in the background. */
    Runbook stoppingJobs() {
        return new Runbook(directory, variables, shellPrefix, patience, List.of("kill $(jobs -p); wait"));
    }

    /** @param status of the last command */
    record Ran(int status, String output) {}

    /** Runs the block with this id. */
    Ran run(String id) throws IOException, InterruptedException {
        var typed = start(id);
        return ran(typed, typed.outputs());
    }

    /** Runs a command that the manual names without a block. */
    Ran type(String command) throws IOException, InterruptedException {
        var typed = start(List.of(new CommandsPage.Command("", command, List.of())));
        return ran(typed, typed.outputs());
    }

    Typed start(String id) throws IOException {
        return start(CommandsPage.having(id).commands(id));
    }

    private Typed start(List<CommandsPage.Command> block) throws IOException {
        List<String> commands = new ArrayList<>();
        block.forEach(command -> commands.add(command.text()));
        commands.addAll(ending);
        return Typed.in(directory, variables, shellPrefix, commands);
    }

    private static Ran ran(Typed typed, List<List<String>> outputs) {
        return new Ran(typed.process().exitValue(), String.join("\n", lines(outputs)));
    }

    private static List<String> lines(List<List<String>> outputs) {
        return outputs.stream().flatMap(List::stream).toList();
    }

    /** Asserts that the output has the lines that a block shows, in order. A shown line may be cut off with an ellipsis. */
    static void assertExcerpt(String id, String output) throws IOException {
        var shown = lines(CommandsPage.having(id).commands(id).stream()
                .map(CommandsPage.Command::output)
                .toList());
        String[] parts = Printed.constant(shown).stream()
                .map(line -> line.replace("…", ""))
                .toArray(String[]::new);
        assertThat(String.join("\n", Printed.constant(output.lines().toList())))
                .as(id)
                .containsSubsequence(parts);
    }

    /** Runs it, and compares what it prints with what the page shows; or writes that into the page. */
    Ran shows(String id) throws IOException, InterruptedException {
        var page = CommandsPage.having(id);
        var block = page.commands(id);
        var shown = Printed.constant(
                lines(block.stream().map(CommandsPage.Command::output).toList()));
        long began = System.nanoTime();
        while (true) {
            var typed = start(block);
            var outputs = typed.outputs();
            if (Boolean.getBoolean(CommandsPage.RECORD)) {
                page.record(id, outputs);
                return ran(typed, outputs);
            }
            var printed = Printed.constant(lines(outputs));
            if (printed.equals(shown) || System.nanoTime() - began >= patience.toNanos()) {
                assertThat(printed).as(id).isEqualTo(shown);
                return ran(typed, outputs);
            }
        }
    }
}
