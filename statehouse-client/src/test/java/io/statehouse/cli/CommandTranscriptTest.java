package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.command.CommandEnvironment;
import io.statehouse.cli.command.CommandExit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs commands of statehousectl that a transcript and the manual show, and compares what they print with what is shown.
 *
 * <p>Within a block {@code ```console ID}, a line {@code $ statehousectl …} is run, lines {@code > …} below it are its stdin,
 * and the rest is what a terminal shows. All blocks speak to one store, in the order of the document. With
 * {@code -Dstatehouse.rewrite=true} the document is rewritten instead, to be reviewed as a diff.
 */
@Timeout(600)
@Tag("cluster")
class CommandTranscriptTest {
    private static final Path ROOT = Path.of("..");
    private static final String TRANSCRIPT = "statehouse-client/src/test/resources/commands.md";
    private static final String MANUAL = "docs/cli.md";

    /** The id of blocks that find sessions in the store. */
    private static final String SESSIONS = "sessions";

    /** The ids of the blocks that are run here. A page may have others, which another test runs. */
    private static final Set<String> IDS = Set.of("cli", SESSIONS, "first-steps", "history", "timelines", "limits");

    /** Stands for that of the node, which has any port that was free. */
    private static final String ADDRESS = "127.0.0.1:50051";

    private static final String FENCE = "```";
    private static final String CONSOLE = FENCE + "console ";
    private static final String VARYING = " varying";
    private static final String PROMPT = "$ statehousectl";
    private static final String STDIN = "> ";
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|([^\\s'\"]+)");
    private static final Pattern FIGURE = Pattern.compile("[0-9a-f]{32,}|\\d+(\\.\\d+)?");
    private static final Pattern TRIES = Pattern.compile("\\(\\d+ attempts, .*\\); is");

    @ParameterizedTest
    @ValueSource(
            strings = {
                TRANSCRIPT,
                MANUAL,
                "docs/getting-started.md",
                "statehouse-client/src/test/resources/history.md",
                "docs/limits.md"
            })
    void theDocumentShowsWhatTheCommandsPrint(String name) throws IOException {
        Path file = ROOT.resolve(name);
        List<String> document = Files.readAllLines(file);

        List<String> real;
        try (var node = SteppedClockNode.start()) {
            real = replayed(document, node);
        }

        if (Boolean.getBoolean("statehouse.rewrite")) {
            Files.write(file, real);
        } else {
            assertThat(firstDifference(document, real))
                    .as(name + "; rewrite it with -Dstatehouse.rewrite=true and look at the diff")
                    .isEmpty();
        }
    }

    @Test
    void transcriptShowsEveryCommand() throws IOException {
        String transcript = Files.readString(ROOT.resolve(TRANSCRIPT));
        try (var session = new CommandContext(CommandEnvironment.ofProcess())) {
            assertThat(Commands.all(session).getSubcommands().keySet())
                    .allSatisfy(name -> assertThat(transcript).contains(PROMPT + " " + name));
        }
    }

    private static String firstDifference(List<String> shown, List<String> real) {
        for (int i = 0; i < Math.max(shown.size(), real.size()); i++) {
            String left = i < shown.size() ? shown.get(i) : "(nothing)";
            String right = i < real.size() ? real.get(i) : "(nothing)";
            if (!left.equals(right)) {
                return "line " + (i + 1) + " shows: " + left + "\nthe command prints: " + right;
            }
        }
        return "";
    }

    private static List<String> replayed(List<String> document, SteppedClockNode node) {
        CommandShell shell = CommandShell.on(node.address());
        List<String> real = new ArrayList<>();
        Set<String> before = new HashSet<>();
        boolean isConsole = false;
        boolean isVarying = false;
        boolean hasSessions = false;
        for (int i = 0; i < document.size(); i++) {
            String line = document.get(i);
            if (line.startsWith(FENCE)) {
                isConsole = IDS.contains(idOf(line));
                isVarying = line.endsWith(VARYING);
            }
            if (idOf(line).equals(SESSIONS) && !hasSessions) {
                hasSessions = true;
                makeSessions(shell, node);
            }
            boolean isOutput = isConsole && !line.startsWith(FENCE);
            if (isOutput && line.startsWith(PROMPT)) {
                real.add(line);
                var stdin = new StringBuilder();
                while (document.get(i + 1).startsWith(STDIN)) {
                    real.add(document.get(++i));
                    stdin.append(document.get(i).substring(STDIN.length())).append('\n');
                }
                run(shell, line, stdin.toString(), isVarying).stream()
                        .map(text -> text.replace(node.address(), ADDRESS))
                        .map(before.add(line) ? CommandTranscriptTest::asOfOneTry : UnaryOperator.identity())
                        .forEach(real::add);
            } else if (!isOutput) {
                real.add(line);
            }
        }
        return real;
    }

    /** Empty where no console block begins. */
    private static String idOf(String line) {
        return line.startsWith(CONSOLE) ? line.substring(CONSOLE.length()).replace(VARYING, "") : "";
    }

    private static void makeSessions(CommandShell shell, SteppedClockNode node) {
        String _ = node.makeSession();
        assertThat(shell.run("session", "import", "src/test/resources/session").code())
                .isEqualTo(CommandExit.OK);
    }

    /** On a busy machine the client may have to try again, and is told so. */
    private static String asOfOneTry(String text) {
        return text.replace(", already committed under this transaction id", "")
                .replace("\"replayed\":true", "\"replayed\":false");
    }

    private static List<String> run(CommandShell shell, String line, String stdin, boolean isVarying) {
        String command = line.substring(PROMPT.length()).replaceFirst(" <<'END'$", "");
        var run = shell.runWith(stdin.replaceFirst("END\n$", ""), words(command));
        List<String> shown = new ArrayList<>(run.screen().lines().toList());
        if (run.code() != CommandExit.OK) {
            shown.add("[exit code " + run.code().number() + "]");
        }
        return shown.stream()
                .map(text -> TRIES.matcher(text).replaceAll("(… attempts, last attempt …); is"))
                .map(text -> isVarying ? FIGURE.matcher(text).replaceAll("…").replaceAll(" {2,}", "  ") : text)
                .map(String::stripTrailing)
                .toList();
    }

    private static String[] words(String command) {
        return WORD.matcher(command)
                .results()
                .map(word ->
                        word.group(1) != null ? word.group(1) : word.group(2) != null ? word.group(2) : word.group(3))
                .toArray(String[]::new);
    }
}
