package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.ProgressOutput;
import io.statehouse.cli.input.CompleteFile;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.Plural;
import io.statehouse.cli.output.UnwrittenException;
import io.statehouse.proto.agent.ReviewContract;
import io.statehouse.proto.agent.ReviewContract.ExportCalls;
import io.statehouse.proto.agent.ReviewContract.ExportedCall;
import io.statehouse.proto.agent.ReviewContract.ExportedCalls;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code runs export} command. */
@Command(
        name = "export",
        description = "Writes one flat JSON line for each recorded model call and tool call.",
        footer = {
            "",
            "Examples:",
            "  statehousectl runs export --dir calls",
            "  statehousectl runs export --since 7d -o week.jsonl"
        })
final class RunExportCommand extends CliCommand {
    @Mixin
    PeriodOptions period = new PeriodOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write to FILE instead of stdout; the file appears when it is complete.")
    String file = "";

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Add a file to DIR with the calls since the last export to DIR. --since applies only the first time.")
    @Nullable
    String directory;

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            description = "Continue after the export that printed this cursor.")
    String cursor = "";

    @Option(names = "--include-text", description = "Add the input and output of each call.")
    boolean includesText;

    private long exported;

    @Override
    public void run() throws IOException {
        if (directory != null) {
            addTo(InputText.path(directory));
        } else if (file.isEmpty() || CompleteFile.isStdout(file)) {
            export(period.since, session.output()::line);
            // The cursor must not be printed if lines before it were lost.
            if (session.output().isAbandoned()) {
                throw new UnwrittenException();
            }
            session.output().remark(summary() + "; continue with --cursor " + cursor);
        } else {
            CompleteFile.write(file, lines -> export(period.since, lines));
            printResult(result(file), summary() + " to " + file + "; continue with --cursor " + cursor);
        }
    }

    private void addTo(Path path) throws IOException {
        if (!file.isEmpty() || !cursor.isEmpty()) {
            throw new UsageError("--dir names its own files and keeps its own cursor; omit --output and --cursor");
        }
        try (ExportDirectory target = ExportDirectory.open(path, session.namespace())) {
            cursor = target.cursor();
            // A relative day moves, and would skip calls after a long interval between two exports.
            String since = cursor.isEmpty() ? period.since : null;
            String added = target.nextFile().toString();
            CompleteFile.write(added, lines -> export(since, lines));
            target.commit(cursor);
            printResult(
                    result(exported == 0 ? null : added), exported == 0 ? "No new calls" : summary() + " to " + added);
        }
    }

    /** Writes the calls after {@link #cursor}, and advances it. */
    private void export(@Nullable String since, CompleteFile.Lines lines) throws IOException {
        var progress = new ProgressOutput(session);
        Response<ExportedCalls> page;
        do {
            var request = new ExportCalls(cursor.isEmpty() ? null : cursor, since, period.until, includesText, null);
            page = AgentCalls.of(session).read(ReviewContract.EXPORT, request);
            for (Response<ExportedCall> call : AgentCalls.items(
                    ReviewContract.EXPORT, page.json(), page.value().calls())) {
                lines.add(line(call));
                exported++;
            }
            cursor = page.value().cursor();
            progress.print(this::summary);
        } while (!page.value().done());
    }

    /** Quotes the cost, because DuckDB reads a JSON number as a double, even into a DECIMAL column. */
    private static String line(Response<ExportedCall> call) {
        String cost = JsonText.quote(call.value().costUsd().toPlainString());
        var line = new JsonLine();
        JsonText.fields(call.json())
                .forEach(field -> line.json(field.name(), field.name().equals("cost_usd") ? cost : field.json()));
        return line.toString();
    }

    private String summary() {
        return "Exported " + Plural.of(exported, "call");
    }

    private JsonLine result(@Nullable String written) {
        return new JsonLine()
                .number("calls", exported)
                .json("file", written == null ? "null" : JsonText.quote(written))
                .text("cursor", cursor);
    }
}
