package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.EntryText;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Range;
import io.statehouse.proto.text.Printable;
import java.util.Iterator;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "scan",
        description = "Lists the keys and values of an agent, all at one commit_ts.",
        footer = {
            "",
            "Examples:",
            "  statehousectl scan ada tool/",
            "  statehousectl scan ada --newest --limit 10 --where status=done",
            "  statehousectl scan ada --json | jq .value"
        })
public final class ScanCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "As of a commit_ts (1041) or a time (2026-11-21T10:15:30Z, 2026-11-21).")
    String at = "";

    @Option(names = "--no-values", description = "Show how many bytes each value has instead of the value.")
    boolean isWithoutValues;

    @Mixin
    ListingOptions options = new ListingOptions();

    @Override
    public void run() {
        var how = session.read(at);
        var output = session.output();
        long total = 0;
        Range range = options.choose(Range.of(agent).prefix(prefix).read(how));
        Iterator<String> lines = (isWithoutValues ? outlines(range) : entries(range)).iterator();
        while (lines.hasNext()) {
            output.line(lines.next());
            total++;
        }
        if (total == 0 && !session.isJson()) {
            output.line("No keys found for agent '" + agent + "'");
        }
    }

    private Stream<String> entries(Range range) {
        return session.client().scan(range).stream()
                .map(entry -> session.isJson() ? EntryText.line(entry) : EntryText.brief(entry));
    }

    private Stream<String> outlines(Range range) {
        return session.client().outline(range, 0).stream()
                .map(entry -> session.isJson()
                        ? new JsonLine()
                                .text("key", entry.key())
                                .number("value_bytes", entry.valueBytes())
                                .number("version", entry.version())
                                .number("commit_ts", entry.commitTs())
                                .text("committed_at", entry.committedAt().toString())
                                .toString()
                        : Printable.name(entry.key()) + "  v=" + entry.version() + "  commit_ts=" + entry.commitTs()
                                + "  " + entry.valueBytes() + " bytes");
    }
}
