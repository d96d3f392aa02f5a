package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.Columns;
import io.statehouse.cli.output.Money;
import io.statehouse.cli.output.Plural;
import io.statehouse.proto.agent.ReviewContract;
import io.statehouse.proto.agent.ReviewContract.GetRunTotals;
import io.statehouse.proto.agent.ReviewContract.RunGrouping;
import io.statehouse.proto.agent.ReviewContract.RunSums;
import io.statehouse.proto.agent.ReviewContract.RunTotals;
import io.statehouse.proto.agent.Word;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code runs totals} command. */
@Command(
        name = "totals",
        description = "Sums the runs, calls, tokens and cost of a period, by default the last seven days.",
        footer = {"", "Example:", "  statehousectl runs totals --since 30d --by label:user"})
final class RunTotalsCommand extends CliCommand {
    private static final String DAY = "day";
    private static final String LABEL = "label:";

    @Mixin
    PeriodOptions period = new PeriodOptions();

    @Option(
            names = "--by",
            paramLabel = "GROUP",
            description = "day (the default), agent, model, tool, node or label:NAME.")
    String by = DAY;

    @Option(names = "--limit", paramLabel = "N", description = "Show the N most expensive groups. Default: 10.")
    long limit = 10;

    @Override
    public void run() {
        Response<RunTotals> response = AgentCalls.of(session).read(ReviewContract.TOTALS, request());
        if (session.isJson()) {
            session.output().line(response.json());
            return;
        }
        RunTotals totals = response.value();
        session.output()
                .line(totals.since() + " to " + totals.until() + " (UTC) in namespace '" + session.namespace() + "'");
        session.output().lines(table(totals));
        if (totals.unsettled().calls() > 0) {
            session.output()
                    .line("Not included: " + Money.of(totals.unsettled().reservedUsd()) + " reserved for "
                            + Plural.of(totals.unsettled().calls(), "model call") + " in flight or cut off by a crash");
        }
        if (totals.isPartial()) {
            session.output().remark("There are too many groups to rank them all; choose a shorter period");
        }
    }

    private GetRunTotals request() {
        long groups = OptionValues.positive(limit, "--limit");
        if (by.startsWith(LABEL) && !by.equals(LABEL)) {
            return new GetRunTotals(
                    period.since, period.until, RunGrouping.LABEL, by.substring(LABEL.length()), groups);
        }
        RunGrouping grouping = Word.find(RunGrouping.class, by);
        if (grouping == RunGrouping.LABEL || (grouping == null && !by.equals(DAY))) {
            throw new UsageError(
                    "--by is '" + by + "'; use day, agent, model, tool, node, or a label as in label:user");
        }
        return new GetRunTotals(period.since, period.until, grouping, null, groups);
    }

    private List<String> table(RunTotals totals) {
        String heading = by.substring(by.indexOf(':') + 1).toUpperCase(Locale.ROOT);
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                heading, "RUNS", "FAILED", "MODEL CALLS", "TOOL CALLS", "ERRORS", "TOKENS", "P50", "P95", "COST"));
        if (by.equals(DAY)) {
            totals.days().forEach(day -> rows.add(row(day.day(), day.sums())));
        } else {
            totals.groups().forEach(group -> rows.add(row(group.name(), group.sums())));
            if (totals.other() != null) {
                rows.add(row("(other)", totals.other().sums()));
            }
        }
        rows.add(row("Total", totals.sums()));
        return Columns.of(rows);
    }

    private static List<String> row(String name, RunSums sums) {
        return List.of(
                name,
                Long.toString(sums.runs()),
                Long.toString(sums.failedRuns()),
                Long.toString(sums.modelCalls()),
                Long.toString(sums.toolCalls()),
                Long.toString(sums.errors()),
                sums.tokensIn().add(sums.tokensOut()).toString(),
                seconds(sums.p50Ms()),
                seconds(sums.p95Ms()),
                Cost.of(sums).text());
    }

    private static String seconds(@Nullable Long millis) {
        return millis == null ? "-" : SessionStats.seconds(Duration.ofMillis(millis));
    }
}
