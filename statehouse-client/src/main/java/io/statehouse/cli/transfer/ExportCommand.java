package io.statehouse.cli.transfer;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.ProgressOutput;
import io.statehouse.cli.input.CompleteFile;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.Event;
import io.statehouse.client.Replay;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = "Writes every commit of a namespace as JSON Lines, in order: puts, deletes, versions,"
                + " times, origin and read set. import loads them into another cluster; only backup and"
                + " restore preserve commit_ts.",
        footer = {
            "",
            "Examples:",
            "  statehousectl export > default.jsonl",
            "  statehousectl export team-a -o team-a.jsonl",
            "  statehousectl export --all | gzip > all.jsonl.gz"
        })
public final class ExportCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAMESPACE",
            description = "The namespace. Default: --namespace.")
    String namespace = "";

    @Option(names = "--all", description = "Export all namespaces; a commit that spans several stays whole.")
    boolean isOfAll;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write to FILE instead of stdout; the file appears when it is complete.")
    String file = "";

    @Override
    public void run() throws IOException {
        if (isOfAll && !namespace.isEmpty()) {
            throw new UsageError("specify one NAMESPACE or --all");
        }
        var lines = new ExportLines();
        if (file.isEmpty() || CompleteFile.isStdout(file)) {
            write(lines, session.output()::line);
        } else {
            CompleteFile.write(file, out -> write(lines, out));
            session.output().success("Exported " + Plural.of(lines.commits(), "commit") + " to " + file);
        }
    }

    private void write(ExportLines lines, CompleteFile.Lines out) throws IOException {
        if (!namespace.isEmpty()) {
            session.worksIn(namespace);
        }
        String scope = isOfAll ? "" : session.namespace();
        StatehouseClient client = session.client();
        String clusterId = client.admin().clusterStatus().clusterId();
        Event last = last(client);
        if (last == null) {
            out.add(lines.header(clusterId, scope, 0, Instant.EPOCH));
        } else {
            reportMissing(client, scope);
            out.add(lines.header(clusterId, scope, last.commitTs(), last.committedAt()));
            writeCommits(client, last.commitTs(), lines, out);
        }
        out.add(lines.end());
    }

    /** Warns if retention has deleted early events, because keys last written in them are missing from the export. */
    private void reportMissing(StatehouseClient client, String scope) {
        if (isOfAll || session.timelineMadeBy() != 0) {
            return;
        }
        long floor = client.history().retention(scope).floorTs();
        if (floor > 1) {
            session.output()
                    .remark(
                            "Retention keeps the commits of " + scope + " since commit_ts " + floor
                                    + "; keys last written before that are not in this export. Use export --all to include them");
        }
    }

    /** Returns the latest event, at which the export ends, or null if there is none. */
    private @Nullable Event last(StatehouseClient client) {
        try (Replay replay = client.replay(query().newest(1))) {
            return replay.hasNext() ? replay.next() : null;
        }
    }

    private ReplayQuery query() {
        return isOfAll ? ReplayQuery.allNamespaces() : ReplayQuery.allAgents();
    }

    private void writeCommits(StatehouseClient client, long until, ExportLines lines, CompleteFile.Lines out)
            throws IOException {
        var remarks = new ProgressOutput(session);
        List<Event> parts = new ArrayList<>();
        try (Replay replay = client.replay(query().to(until))) {
            while (replay.hasNext()) {
                Event event = replay.next();
                if (event.transactionId().isEmpty()) {
                    // A hollow commit has nothing to import.
                    continue;
                }
                if (!parts.isEmpty() && parts.get(0).commitTs() != event.commitTs()) {
                    out.add(lines.commit(parts));
                    parts.clear();
                    remarks.print(() -> "commit_ts " + event.commitTs() + " of " + until);
                }
                parts.add(event);
            }
        }
        if (!parts.isEmpty()) {
            out.add(lines.commit(parts));
        }
    }
}
