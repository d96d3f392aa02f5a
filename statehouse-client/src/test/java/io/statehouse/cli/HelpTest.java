package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.command.CommandEnvironment;
import io.statehouse.cli.command.CommandExit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What {@code --help} says. */
class HelpTest {
    private static final CommandShell NOWHERE = new CommandShell(Map.of("STATEHOUSE_ADDR", "127.0.0.1:1"));

    @Test
    void everyCommandHasAHelpThatDescribesEverythingAndShowsAnExample() {
        try (var session = new CommandContext(CommandEnvironment.ofProcess())) {
            List<CommandLine> commands = new ArrayList<>();
            collect(Commands.all(session), commands);

            assertThat(commands).hasSizeGreaterThan(20).allSatisfy(command -> {
                var spec = command.getCommandSpec();
                String help = command.getUsageMessage();
                assertThat(spec.options())
                        .allSatisfy(option -> assertThat(option.description())
                                .as(spec.qualifiedName() + " " + option.longestName())
                                .isNotEmpty());
                assertThat(spec.positionalParameters())
                        .allSatisfy(parameter -> assertThat(parameter.description())
                                .as(spec.qualifiedName() + " " + parameter.paramLabel())
                                .isNotEmpty());
                assertThat(help).startsWith("Usage: statehousectl");
                if (spec.subcommands().isEmpty()) {
                    assertThat(help).containsPattern("Examples?:\n.*statehousectl");
                }
            });
        }
    }

    private static void collect(CommandLine command, List<CommandLine> all) {
        all.add(command);
        command.getSubcommands().values().forEach(sub -> collect(sub, all));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "get --help", "txn resolve -h", "--version"})
    void helpIsDataAndExitCodeZero(String command) {
        var run = NOWHERE.run(command.split(" "));

        assertThat(run.code()).isEqualTo(CommandExit.OK);
        assertThat(run.out()).contains("statehousectl");
        assertThat(run.err()).isEmpty();
    }
}
