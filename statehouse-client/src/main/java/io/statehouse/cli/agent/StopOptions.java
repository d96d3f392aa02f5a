package io.statehouse.cli.agent;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.output.Columns;
import io.statehouse.proto.agent.HoldContract.CallInFlight;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the report that {@code runs cancel}, {@code runs stop} and {@code holds set} share. */
final class StopOptions {
    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason to record.")
    @Nullable
    String reason;

    @Option(names = "--by", paramLabel = "NAME", description = "The name to record. Default: the name of the token.")
    @Nullable
    String by;

    static void printInFlight(CommandContext context, List<CallInFlight> calls) {
        if (context.isJson()) {
            return;
        }
        if (calls.isEmpty()) {
            context.output().line("No guarded calls were in flight");
            return;
        }
        context.output().line("These calls were already in flight, and may still take effect:");
        context.output()
                .lines(Columns.of(
                        List.of("KEY", "TOOL", "SESSION", "CLAIMED"),
                        calls,
                        call -> List.of(
                                call.key(),
                                call.tool(),
                                Objects.requireNonNullElse(call.session(), ""),
                                call.claimedAt())));
    }
}
