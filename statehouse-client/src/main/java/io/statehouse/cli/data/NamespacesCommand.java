package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonLine;
import picocli.CommandLine.Command;

@Command(
        name = "namespaces",
        description = "Lists the namespaces that have ever been written to.",
        footer = {"", "Example:", "  statehousectl namespaces --json"})
public final class NamespacesCommand extends CliCommand {
    @Override
    public void run() {
        names(new JsonLine(), "namespaces", session.client().namespaces(), "Namespaces:", "No namespaces found");
    }
}
