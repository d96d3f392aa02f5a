package io.statehouse.cli.transfer;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.CompleteFile;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.EntryText;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Entry;
import io.statehouse.client.Listing;
import io.statehouse.client.Range;
import io.statehouse.client.Read;
import io.statehouse.proto.text.Printable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "dump",
        description = "Writes the keys and values of an agent, or of all agents, as of one commit_ts.",
        footer = {
            "",
            "Examples:",
            "  statehousectl dump ada -o ada.json",
            "  statehousectl dump ada --at 1041 --format text",
            "  statehousectl dump --all-agents --namespace team-a --at 2026-11-21 -o team-a.json",
            "  statehousectl dump ada | jq 'keys'"
        })
public final class DumpCommand extends CliCommand {
    enum Format {
        JSON,
        TEXT
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Option(
            names = "--all-agents",
            description = "Every agent of the namespace at the same commit_ts, instead of AGENT.")
    boolean isOfAllAgents;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write to FILE instead of stdout; the file appears when it is complete.")
    String file = "";

    @Option(
            names = "--format",
            paramLabel = "json|text",
            description = "json: {key: {value, version, commit_ts}}, which import reads; text: a line per key.")
    Format format = Format.JSON;

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "As of a commit_ts (1041) or a time (2026-11-21T10:15:30Z, 2026-11-21).")
    String at = "";

    @Override
    public void run() throws IOException {
        if (isOfAllAgents != agent.isEmpty()) {
            throw new UsageError("specify one AGENT or --all-agents");
        }
        Read how = session.read(at);
        if (file.isEmpty() || CompleteFile.isStdout(file)) {
            dump(how, session.output()::line);
        } else {
            CompleteFile.write(file, lines -> dump(how, lines));
            session.output().success("State dumped to " + file);
        }
    }

    private void dump(Read how, CompleteFile.Lines lines) throws IOException {
        if (isOfAllAgents) {
            dumpAll(how, lines);
        } else {
            write(session.client().scan(Range.of(agent).read(how)), "", lines);
        }
    }

    /** Dumps all agents as of the commit at which they were listed. */
    private void dumpAll(Read how, CompleteFile.Lines lines) throws IOException {
        Listing<String> agents = session.client().agents(Range.agents().read(how));
        Read cut = how.asOf(agents.readTs());
        if (format == Format.TEXT) {
            for (String each : agents) {
                write(session.client().scan(Range.of(each).read(cut)), each + "  ", lines);
            }
            return;
        }
        String comma = "";
        lines.add("{");
        for (String each : agents) {
            lines.add(comma + JsonText.quote(each) + ":");
            write(session.client().scan(Range.of(each).read(cut)), "", lines);
            comma = ",";
        }
        lines.add("}");
    }

    private void write(Listing<Entry> entries, String prefix, CompleteFile.Lines lines) throws IOException {
        if (format == Format.TEXT) {
            for (Entry entry : entries) {
                lines.add(Printable.of(prefix + EntryText.full(entry)));
            }
            return;
        }
        // Each line is held back until it is known whether it needs a trailing comma.
        String pending = "{";
        String comma = "";
        for (Entry entry : entries) {
            lines.add(pending + comma);
            pending = "  " + JsonText.quote(entry.key()) + ":" + EntryText.dumpFields(entry);
            comma = ",";
        }
        lines.add(pending);
        lines.add("}");
    }
}
