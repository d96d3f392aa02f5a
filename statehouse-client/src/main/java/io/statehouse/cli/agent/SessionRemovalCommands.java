package io.statehouse.cli.agent;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code session delete} and {@code session prune}. */
final class SessionRemovalCommands {
    private SessionRemovalCommands() {}

    @Command(
            name = "delete",
            description = "Deletes an event session. Its id cannot be used again.",
            footer = {"", "Example:", "  statehousectl session delete research-7 --purge"})
    static final class Delete extends CliCommand {
        @Parameters(index = "0", paramLabel = "SESSION", description = "The session.")
        String id = "";

        @Option(
                names = "--purge",
                description = "Also delete its events, so that retention frees them. Works on a deleted session too.")
        boolean isPurge;

        @Override
        public void run() {
            var agents = session.client().agentLayer();
            if (isPurge) {
                agents.purgeSession(id);
            } else {
                agents.sessions().delete(id);
            }
            printResult(
                    new JsonLine().text("id", id).truth("purged", isPurge),
                    (isPurge ? "Purged" : "Deleted") + " session " + id);
        }
    }

    @Command(
            name = "prune",
            description = "Purges the event sessions that have had no event for some time. Retention then frees their"
                    + " disk space. Run it again to continue after an interruption.",
            footer = {"", "Example:", "  statehousectl session prune --older-than 90d --dry-run"})
    static final class Prune extends CliCommand {
        @Option(
                names = "--older-than",
                required = true,
                paramLabel = "AGE",
                description = "Time since the last event, such as 12h or 90d.")
        String olderThan = "";

        @Option(names = "--dry-run", description = "List the sessions and delete nothing.")
        boolean isDryRun;

        @Override
        public void run() {
            Duration age = OptionValues.age(olderThan, "--older-than");
            String verb = isDryRun ? "Would purge" : "Purged";
            var count = new AtomicLong();
            session.client().agentLayer().pruneSessions(age, isDryRun, id -> {
                count.incrementAndGet();
                printResult(new JsonLine().text("id", id).truth("purged", !isDryRun), verb + " session " + id);
            });
            session.output().remark(verb + " " + Plural.of(count.get(), "session") + " older than " + olderThan);
        }
    }
}
