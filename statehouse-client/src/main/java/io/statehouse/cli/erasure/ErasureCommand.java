package io.statehouse.cli.erasure;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.client.Erasure;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "erasure",
        description = "Shows and exports the receipts of erasures.",
        subcommands = {ErasureCommand.Listing.class, ErasureCommand.Show.class, ErasureCommand.Export.class})
public final class ErasureCommand {
    private static final Duration BETWEEN_REMARKS = Duration.ofSeconds(10);

    /** Waits without a limit, because a member that is down keeps the receipt open. */
    static Erasure awaitClean(CommandContext session, Erasure begun) {
        Erasure erasure = session.client().erasures().awaitClean(begun.number(), BETWEEN_REMARKS);
        while (!erasure.clean()) {
            String state = ReceiptText.isEmpty(erasure)
                    ? "Nothing was erased, but --now also cleans up after earlier erasures"
                    : ReceiptText.disks(erasure);
            session.output().remark(state + "; waiting (Ctrl-C does not stop the cleanup)");
            erasure = session.client().erasures().awaitClean(begun.number(), BETWEEN_REMARKS);
        }
        return erasure;
    }

    @Command(
            name = "list",
            description = "Lists the erasures of the namespace.",
            footer = {"", "Example:", "  statehousectl erasure list"})
    static final class Listing extends CliCommand {
        @Override
        public void run() {
            list(
                    session.client().erasures().list(),
                    ReceiptText::json,
                    "No erasures",
                    List.of("NUMBER", "STATE", "VERSIONS", "REQUESTED", "REASON"),
                    erasure -> List.of(
                            Long.toString(erasure.number()),
                            ReceiptText.state(erasure),
                            Long.toString(erasure.versions()),
                            erasure.requested().toString(),
                            erasure.reason()));
        }
    }

    @Command(
            name = "show",
            description = "Shows the receipt of an erasure, with the time at which each member's disk was clean.",
            footer = {"", "Example:", "  statehousectl erasure show 7"})
    static final class Show extends CliCommand {
        @Parameters(index = "0", paramLabel = "NUMBER", description = "The erasure.")
        long number;

        @Option(names = "--now", description = "Clean the disks at once, and wait until all members have.")
        boolean isNow;

        @Override
        public void run() {
            Erasure erasure = session.client().erasures().get(OptionValues.positive(number, "NUMBER"));
            if (isNow) {
                erasure = awaitClean(session, erasure);
            }
            if (session.isJson()) {
                session.output().line(ReceiptText.json(erasure));
            } else {
                session.output().lines(ReceiptText.lines(erasure));
            }
        }
    }

    @Command(
            name = "export",
            description =
                    "Prints the erasures of all namespaces, for statehoused restore --erasures. The list holds no erased names.",
            footer = {"", "Example:", "  statehousectl erasure export > erasures.jsonl"})
    static final class Export extends CliCommand {
        @Override
        public void run() {
            if (!session.client().erasures().export(session.output()::line)) {
                session.output()
                        .failure("An erasure is still running, so the list is incomplete; export it again later");
                exit = CommandExit.ERROR;
            }
        }
    }
}
