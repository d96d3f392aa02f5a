package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs the offline commands of {@code statehoused} in this JVM. */
public final class OfflineCommands {
    private OfflineCommands() {}

    /** Returns the output of a command that must succeed. */
    public static String statehoused(String... arguments) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        ExitCode code = new NodeMain(stream, stream).run(arguments, Map.of());
        assertThat(code).as(output.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
        return output.toString(StandardCharsets.UTF_8);
    }
}
