package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Read;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.Watch;
import io.statehouse.client.WatchQuery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "tail",
        description = "Shows the last events of an agent, without reading those before.",
        footer = {
            "",
            "Examples:",
            "  statehousectl tail ada -n 3",
            "  statehousectl tail ada -f --json | jq .operations"
        })
public final class TailCommand extends CliCommand {
    /** Limited because the events are buffered in memory. */
    private static final long LINES_MAX = 100_000;

    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description = "How many events. Default: 10.")
    long lines = 10;

    @Option(
            names = {"-f", "--follow"},
            description = "Follow new commits until Ctrl-C, also when a node fails.")
    boolean isFollowing;

    @Mixin
    EventOptions options = new EventOptions();

    @Override
    public void run() {
        if (lines < 0 || lines > LINES_MAX) {
            throw new UsageError("--lines is " + lines + "; it must be 0 to " + LINES_MAX);
        }
        var printer = new EventPrinter(session, options.isVerbose);
        ReplayQuery all = options.narrow(ReplayQuery.of(agent));
        if (isFollowing) {
            session.enableMemberDiscovery();
            // Fix the watch's start first and replay up to just before it, so that there is no gap or overlap.
            long next = placeToFollowFrom();
            printLast(printer, all.to(next - 1).read(Read.atLeast(next - 1)));
            new LiveTail(session, printer, Long.MAX_VALUE)
                    .follow(options.narrow(WatchQuery.of(agent)).from(next));
        } else {
            printLast(printer, all.read(session.read()));
        }
        printer.end(agent);
    }

    private long placeToFollowFrom() {
        try (Watch watch = session.client().watch(options.narrow(WatchQuery.of(agent)))) {
            return watch.resumeTs();
        }
    }

    private void printLast(EventPrinter printer, ReplayQuery query) {
        if (lines > 0) {
            lastEvents(query, lines).forEach(printer::print);
        }
    }
}
