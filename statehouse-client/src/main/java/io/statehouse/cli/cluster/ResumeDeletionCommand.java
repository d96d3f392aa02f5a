package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Horizon;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code retention resume} command, which ends the suspension that follows a restore. */
@Command(
        name = "resume",
        description =
                "Resumes idle expiry, retention and the horizon after a restore, in all namespaces. First shows each"
                        + " policy and how many conversations it would delete.",
        footer = {"", "Example:", "  statehousectl retention resume --dry-run"})
final class ResumeDeletionCommand extends CliCommand {
    @Mixin
    DeletionOptions deletion = new DeletionOptions();

    @Override
    public void run() throws IOException {
        StatehouseClient client = session.client();
        Horizon horizon = client.admin().horizon();
        if (!horizon.suspended()) {
            printResult(new JsonLine().truth("resumed", false), "Deletion is not suspended");
            return;
        }
        for (String namespace : client.namespaces()) {
            RetentionPolicy policy = client.history().retention(namespace).policy();
            if (policy.removesHistory() || !policy.idle().isZero()) {
                RetentionPreview preview = RetentionPreview.of(client, namespace, policy);
                session.output().line(session.isJson() ? preview.json() : preview.text());
            }
        }
        if (!horizon.age().isZero()) {
            session.output()
                    .line(
                            session.isJson()
                                    ? new JsonLine()
                                            .number("horizon_ms", horizon.age().toMillis())
                                    : "The horizon would be " + OptionValues.age(horizon.age()));
        }
        if (deletion.isDryRun) {
            return;
        }
        if (deletion.confirm(session, "Resume deletion?")) {
            client.admin().resumeDeletion();
            printResult(new JsonLine().truth("resumed", true), "Resumed idle expiry, retention and the horizon");
        } else {
            exit = CommandExit.ERROR;
        }
    }
}
