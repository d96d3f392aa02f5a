package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Activity;
import io.statehouse.client.ActivityQuery;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "activity",
        description = "Counts an agent's commits over time, without reading values.",
        footer = {
            "",
            "Examples:",
            "  statehousectl activity ada",
            "  statehousectl activity --from 2026-11-21 --to 2026-11-22 --spans 24",
            "Spans without a commit are omitted."
        })
public final class ActivityCommand extends CliCommand {
    private static final int SPANS = 20;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "AGENT",
            description = "The agent. Default: all agents of the namespace.")
    String agent = "";

    @Option(names = "--from", paramLabel = "WHEN", description = "Start of the range: a commit_ts or a time.")
    String from = "";

    @Option(names = "--to", paramLabel = "WHEN", description = "End of the range: a commit_ts or a time.")
    String to = "";

    @Option(
            names = "--spans",
            paramLabel = "N",
            description = "Divide the time into N spans, up to 400. Default: " + SPANS + ".")
    int spans = SPANS;

    @Override
    public void run() {
        if (spans < 1 || spans > ActivityQuery.SPANS_MAX) {
            throw new UsageError("--spans is " + spans + "; it must be 1 to " + ActivityQuery.SPANS_MAX);
        }
        ActivityQuery query =
                ActivityQuery.of(agent).spans(spans).from(session.read(from)).until(session.read(to));
        List<Activity.Span> found = session.client().history().activity(query).spans();
        list(
                found,
                ActivityCommand::json,
                "No commits found",
                List.of("FROM", "TO", "COMMITS", "COMMIT TS"),
                ActivityCommand::row);
    }

    private static List<String> row(Activity.Span span) {
        return List.of(
                span.firstAt().toString(),
                span.lastAt().toString(),
                (span.isEstimate() ? "~" : "") + span.commits(),
                span.firstCommitTs() + " to " + span.lastCommitTs());
    }

    private static JsonLine json(Activity.Span span) {
        return new JsonLine()
                .number("commits", span.commits())
                .truth("is_estimate", span.isEstimate())
                .number("first_commit_ts", span.firstCommitTs())
                .text("first_committed_at", span.firstAt().toString())
                .number("last_commit_ts", span.lastCommitTs())
                .text("last_committed_at", span.lastAt().toString());
    }
}
