package io.statehouse.cli.agent;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a period of days, which the server parses. */
final class PeriodOptions {
    @Option(
            names = "--since",
            paramLabel = "DAY",
            description = "The first day (UTC): 2026-10-07, today, yesterday, or 30d for the last 30 days.")
    @Nullable
    String since;

    @Option(names = "--until", paramLabel = "DAY", description = "The last day.")
    @Nullable
    String until;
}
