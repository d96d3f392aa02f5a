package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.Columns;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.DiskOutlook;
import io.statehouse.client.DiskUsage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "disk",
        description = {
            "Estimates a node's disk use by namespace and kind, with history and indexes. Lists the namespaces"
                    + " that you may read. An operator of all namespaces also sees the total and its growth."
        },
        footer = {"", "Examples:", "  statehousectl disk", "  statehousectl disk default --json"})
public final class DiskCommand extends CliCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAMESPACE", description = "Only this namespace.")
    @Nullable
    String namespace;

    @Option(names = "--of", paramLabel = "HOST:PORT", description = "The node to measure. Default: any.")
    @Nullable
    String endpoint;

    @Override
    public void run() {
        DiskUsage usage = session.client().admin().diskUsage(endpoint, namespace);
        var output = session.output();
        if (session.isJson()) {
            output.line(json(usage));
            return;
        }
        if (usage.shares().isEmpty()) {
            output.line("No measurable data" + (namespace == null ? "" : " of namespace " + namespace)
                    + " on the disk of " + usage.nodeId());
        } else {
            output.lines(Columns.of(
                    List.of("NAMESPACE", "KIND", "ESTIMATED SIZE"),
                    usage.shares(),
                    share -> List.of(
                            share.namespace().isEmpty() ? "(shared)" : share.namespace(),
                            share.kind(),
                            DiskText.size(share.estimatedBytes()))));
        }
        DiskOutlook outlook = usage.outlook();
        if (outlook != null && outlook.storeBytes() > 0) {
            output.line("Node " + usage.nodeId() + ": " + DiskText.size(outlook.storeBytes()) + " stored, "
                    + DiskText.size(outlook.freeBytes()) + " free; " + DiskText.forecast(outlook));
        }
    }

    private static JsonLine json(DiskUsage usage) {
        JsonLine line = new JsonLine().text("node_id", usage.nodeId());
        DiskOutlook outlook = usage.outlook();
        if (outlook != null) {
            line = line.number("store_bytes", outlook.storeBytes())
                    .number("free_bytes", outlook.freeBytes())
                    .json("estimated_growth_bytes_per_day", String.valueOf(outlook.growthBytesPerDay()))
                    .json("estimated_days_left", String.valueOf(outlook.daysLeft()));
        }
        return line.array(
                "shares",
                usage.shares().stream()
                        .map(share -> new JsonLine()
                                .text("namespace", share.namespace())
                                .text("kind", share.kind())
                                .number("estimated_bytes", share.estimatedBytes()))
                        .toList());
    }
}
