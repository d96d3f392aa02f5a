package io.statehouse.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The manual lists every exit code of statehousectl. */
class ExitCodesPageTest {
    @ParameterizedTest
    @EnumSource(CommandExit.class)
    void theManualListsIt(CommandExit exit) throws IOException {
        assertThat(Files.readString(Path.of("../docs/errors.md")))
                .contains("| " + exit.number() + " | `" + exit + "` |");
    }
}
