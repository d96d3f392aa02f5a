package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.NamespaceQuota;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code quota} command, which shows and sets the resource limits of a namespace. */
@Command(
        name = "quota",
        description = "Shows or sets the quota of a namespace.",
        subcommands = {QuotaCommand.Get.class, QuotaCommand.Set.class})
public final class QuotaCommand {
    @Command(
            name = "get",
            description = "Shows the quota of a namespace, and how much of it is used.",
            footer = {"", "Example:", "  statehousectl quota get default"})
    static final class Get extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
        String namespace = "";

        @Override
        public void run() {
            NamespaceQuota quota = session.client().quotas().get(namespace);
            if (session.isJson()) {
                session.output().line(json(quota));
                return;
            }
            String taken = quota.isCounted() ? "" : " counted so far; enforced once counting is complete";
            session.output().line("Namespace: " + quota.namespace());
            session.output().line("Bytes: " + quota.bytes() + " of " + bound(quota.bytesMax()) + taken);
            session.output().line("Agents: " + quota.agents() + " of " + bound(quota.agentsMax()) + taken);
            session.output().line("Operations per second: " + bound(quota.operationsPerSecondMax()));
        }
    }

    @Command(
            name = "set",
            description = {
                "Sets the quota of a namespace; an omitted limit is removed. Data beyond the quota is"
                        + " kept. Deletes, and writes that make data smaller, are always accepted."
            },
            footer = {
                "",
                "Examples:",
                "  statehousectl quota set scratch --bytes 512MiB --agents 100",
                "  statehousectl quota set builds --operations-per-second 2000",
                "  statehousectl quota set scratch --none"
            })
    static final class Set extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
        String namespace = "";

        @Option(
                names = "--bytes",
                paramLabel = "SIZE",
                description = "Maximum size of current keys and values: 1000000, 512MiB, 2GiB.")
        String bytes = "";

        @Option(names = "--agents", paramLabel = "N", description = "Maximum number of agents.")
        @Nullable
        Long agents;

        @Option(
                names = "--operations-per-second",
                paramLabel = "N",
                description =
                        "Maximum rate of transaction operations in the namespace; calls above it are refused and may be retried.")
        @Nullable
        Long operations;

        @Option(names = "--none", description = "Remove the quota.")
        boolean isNone;

        @Override
        public void run() {
            boolean hasBound = !bytes.isEmpty() || agents != null || operations != null;
            if (hasBound == isNone) {
                throw new UsageError("specify --none, or at least one of --bytes, --agents, --operations-per-second");
            }
            session.client()
                    .quotas()
                    .set(
                            namespace,
                            bytes.isEmpty() ? 0 : size(bytes),
                            OptionValues.positive(agents, "--agents"),
                            OptionValues.positive(operations, "--operations-per-second"));
            if (session.isJson()) {
                session.output().line(json(session.client().quotas().get(namespace)));
            } else {
                session.output().success("Namespace " + namespace + (isNone ? " has no quota" : " has a quota"));
            }
        }

        private static long size(String text) {
            return OptionValues.positive(OptionValues.size(text, "--bytes"), "--bytes");
        }
    }

    private static String bound(long max) {
        return max == 0 ? "unlimited" : Long.toString(max);
    }

    private static JsonLine json(NamespaceQuota quota) {
        return new JsonLine()
                .text("namespace", quota.namespace())
                .number("bytes_max", quota.bytesMax())
                .number("agents_max", quota.agentsMax())
                .number("operations_per_second_max", quota.operationsPerSecondMax())
                .number("bytes", quota.bytes())
                .number("agents", quota.agents())
                .truth("is_counted", quota.isCounted());
    }
}
