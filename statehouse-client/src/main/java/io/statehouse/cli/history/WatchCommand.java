package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.WatchQuery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        description = "Shows commits as they happen, each once and in order, until Ctrl-C.",
        footer = {
            "",
            "Examples:",
            "  statehousectl watch ada --prefix tool/",
            "  statehousectl watch --json --from 1042"
        })
public final class WatchCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "AGENT",
            description = "The agent. Default: all agents of the namespace.")
    String agent = "";

    @Option(
            names = "--from",
            paramLabel = "COMMIT_TS",
            description = "Start at this commit_ts, which may be in the past. Default: now.")
    @Nullable
    Long from;

    @Option(names = "--limit", paramLabel = "N", description = "Exit after N events; 0 = never.")
    long limit;

    @Mixin
    EventOptions options = new EventOptions();

    @Override
    public void run() {
        if (limit < 0 || (from != null && from < 0)) {
            throw new UsageError((limit < 0 ? "--limit" : "--from") + " must be 0 or more");
        }
        session.enableMemberDiscovery();
        WatchQuery query = options.narrow(agent.isEmpty() ? WatchQuery.allAgents() : WatchQuery.of(agent));
        new LiveTail(session, new EventPrinter(session, options.isVerbose), limit == 0 ? Long.MAX_VALUE : limit)
                .follow(from == null ? query : query.from(from));
    }
}
