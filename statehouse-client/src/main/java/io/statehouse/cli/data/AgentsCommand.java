package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Listing;
import io.statehouse.client.Range;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "agents",
        description = {
            "Lists the agents of the namespace that have ever been written to.",
            "Agents whose ids begin with @ hold the data of the agent layer, such as sessions and"
                    + " leases: they are listed with --all, and always in --json."
        },
        footer = {"", "Example:", "  statehousectl agents --namespace prod --prefix planner-"})
public final class AgentsCommand extends CliCommand {
    /** Prefix of the agent ids that are reserved for the agent layer. */
    private static final String SYSTEM = "@";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only agents whose ids start with TEXT.")
    String prefix = "";

    @Option(names = "--all", description = "Include agents whose ids begin with @.")
    boolean isAll;

    @Override
    public void run() {
        boolean isWhole = session.isJson() || isAll || prefix.startsWith(SYSTEM);
        Range range = Range.agents().prefix(prefix).read(session.read());
        Listing<String> agents = session.client().agents(isWhole ? range : range.withoutKept());
        String namespace = session.namespace();
        names(
                new JsonLine().text("namespace", namespace).number("read_ts", agents.readTs()),
                "agents",
                agents,
                "Agents (namespace: " + namespace + "):",
                "No agents found in namespace '" + namespace + "'");
    }
}
