package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.StopCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster may-stop} command. */
@Command(
        name = "may-stop",
        description = {
            "Checks whether stopping members would leave a caught-up majority. Needs no token and reserves nothing.",
            "Exits with 0 if so, 3 if not, and 2 if the cluster has fewer than three voters or no majority."
        },
        footer = {"", "Examples:", "  statehousectl cluster may-stop n2", "  statehousectl cluster may-stop --wait 5m"})
final class MayStopCommand extends CliCommand {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "The members that would stop together. Default: each member by itself.")
    List<String> nodes = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to repeat the check while the stop would cost the majority: 60 (seconds), 5m.",
            defaultValue = "0")
    String wait = "";

    @Override
    public void run() throws InterruptedException {
        Duration timeout = OptionValues.isZero(wait, "--wait") ? Duration.ZERO : OptionValues.duration(wait, "--wait");
        long deadline = System.nanoTime() + timeout.toNanos();
        var inquiry = new StopInquiry(session.clientOptions(), nodes);
        StopCheck check = inquiry.ask();
        while (check.outcome() == StopCheck.Outcome.UNSAFE && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(Math.min(RETRY_INTERVAL.toNanos(), deadline - System.nanoTime()));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            check = inquiry.ask();
        }
        report(check);
    }

    private void report(StopCheck check) {
        exit = switch (check.outcome()) {
            case SAFE -> CommandExit.OK;
            case NO_REDUNDANCY, NO_MAJORITY -> CommandExit.WARNING;
            case UNSAFE -> CommandExit.CRITICAL;
        };
        if (session.isJson() || exit == CommandExit.OK) {
            String outcome = check.outcome().name().toLowerCase(Locale.ROOT);
            printResult(
                    new JsonLine().text("outcome", outcome).text("reason", check.reason()),
                    "Safe to stop: " + check.reason());
        } else {
            session.output()
                    .failure((exit == CommandExit.WARNING ? "Waiting would not help: " : "Do not stop: ")
                            + check.reason());
        }
    }
}
