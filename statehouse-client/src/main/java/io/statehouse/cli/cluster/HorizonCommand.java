package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Horizon;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code cluster horizon} command, which bounds what old commits leave on disk. */
@Command(
        name = "horizon",
        description = {
            "Shows or sets the age beyond which a commit whose versions are all gone keeps only its hash and time.",
            "It affects only namespaces with a retention policy. What it removes cannot be restored."
        },
        footer = {"", "Examples:", "  statehousectl cluster horizon", "  statehousectl cluster horizon 30d"})
final class HorizonCommand extends CliCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "AGE", description = "At least 2d, or off.")
    @Nullable
    String age;

    @Override
    public void run() {
        var admin = session.client().admin();
        if (age != null) {
            admin.setHorizon(age.equalsIgnoreCase("off") ? Duration.ZERO : OptionValues.age(age, "AGE"));
        }
        Horizon horizon = admin.horizon();
        String shown = horizon.age().isZero() ? "off" : OptionValues.age(horizon.age());
        if (session.isJson()) {
            JsonLine line = new JsonLine()
                    .number("age_ms", horizon.age().toMillis())
                    .number("hollow_commits", horizon.hollowCommits())
                    .number("dropped_names", horizon.droppedNames())
                    .truth("caught_up", horizon.caughtUp());
            session.output().line(horizon.suspended() ? line.truth("suspended", true) : line);
        } else if (age == null) {
            session.output()
                    .line("Horizon: " + shown + (horizon.caughtUp() || horizon.suspended() ? "" : " (catching up)"));
            if (horizon.suspended()) {
                session.output().line(RetentionCommand.SUSPENDED);
            }
            session.output().line("Hollow commits: " + horizon.hollowCommits());
            session.output().line("Dropped names: " + horizon.droppedNames());
        } else {
            session.output()
                    .success(
                            horizon.age().isZero()
                                    ? "The horizon is off"
                                    : "Commits older than " + shown
                                            + " whose versions are all gone keep only their hash and time");
        }
    }
}
