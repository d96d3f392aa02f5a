package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Listing;
import io.statehouse.client.Range;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "keys",
        description = "Lists the keys of an agent that hold a value, in byte order by default.",
        footer = {"", "Example:", "  statehousectl keys ada --prefix tool/"})
public final class KeysCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "As of a commit_ts (1041) or a time (2026-11-21T10:15:30Z, 2026-11-21).")
    String at = "";

    @Mixin
    ListingOptions options = new ListingOptions();

    @Override
    public void run() {
        var how = session.read(at);
        Listing<String> keys = session.client()
                .keys(options.choose(Range.of(agent).prefix(prefix).read(how)));
        names(
                new JsonLine()
                        .text("namespace", session.namespace())
                        .text("agent_id", agent)
                        .number("read_ts", keys.readTs()),
                "keys",
                keys,
                "Keys for agent '" + agent + "' (namespace: " + session.namespace() + "):",
                "No keys found for agent '" + agent + "'");
    }
}
