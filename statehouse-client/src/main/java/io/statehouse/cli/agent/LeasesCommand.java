package io.statehouse.cli.agent;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "leases",
        description = "Lists the held leases of the namespace, with holder and number of waiters.",
        footer = {"", "Example:", "  statehousectl leases --prefix order/"})
public final class LeasesCommand extends CliCommand {
    /** Where the agent layer keeps who holds what. */
    private static final String AGENT = "@leases";

    private static final String HELD = "held/";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only resources with this prefix.")
    String prefix = "";

    @Override
    public void run() {
        List<String> held = new ArrayList<>();
        Range range = Range.of(AGENT).prefix(HELD + prefix).read(session.read());
        for (String key : session.client().keys(range)) {
            String lease = session.prompt("lease.get", Map.of("resource", key.substring(HELD.length())));
            // It may have ended since it was listed.
            if (JsonText.field(lease, "held").equals("true")) {
                held.add(lease);
            }
        }
        list(
                held,
                lease -> lease,
                "No leases are held in namespace '" + session.namespace() + "'",
                List.of("RESOURCE", "HOLDER", "TOKEN", "EXPIRES", "WAITING"),
                lease -> List.of(
                        JsonText.text(lease, "resource"),
                        JsonText.text(lease, "holder"),
                        JsonText.field(lease, "token"),
                        JsonText.text(lease, "expires_at"),
                        JsonText.field(lease, "waiting")));
    }
}
