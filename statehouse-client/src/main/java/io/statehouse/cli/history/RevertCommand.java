package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.data.OriginOptions;
import io.statehouse.cli.input.Moment;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.Revert;
import io.statehouse.client.RevertResult;
import io.statehouse.client.StateKey;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "revert",
        description = "Restores a key, or all keys of an agent, to an earlier state, as a new commit. History stays.",
        footer = {
            "",
            "Examples:",
            "  statehousectl revert ada plan --to-version 3",
            "  statehousectl revert ada --to 1041 --actor ops"
        })
public final class RevertCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key. Default: all keys of the agent.")
    @Nullable
    String named;

    @Option(names = "--to", paramLabel = "WHEN", description = "Revert to the state at a commit_ts or a time.")
    String to = "";

    @Option(names = "--to-version", paramLabel = "N", description = "Revert KEY to this version.")
    @Nullable
    Long toVersion;

    @Mixin
    OriginOptions recorded = new OriginOptions();

    @Option(
            names = "--txn-id",
            paramLabel = "ID",
            description =
                    "Use this transaction id, which makes the command safe to retry. A conflict then fails the command.")
    String transactionId = "";

    @Override
    public void run() {
        Revert revert = target().id(transactionId).origin(recorded.origin());
        RevertResult result = session.client().history().revert(revert);
        String before = result.replayed() && !transactionId.isEmpty() ? ", already done under this transaction id" : "";
        String keys = Plural.of(result.changedKeys().size(), "key") + " changed";
        printResult(
                new JsonLine()
                        .text("txn_id", result.transactionId())
                        .number("commit_ts", result.commitTs())
                        .text("committed_at", result.committedAt().toString())
                        .texts("changed_keys", result.changedKeys())
                        .truth("replayed", result.replayed()),
                "Reverted at " + result.commitTs() + " (" + keys + before + ")");
    }

    private Revert target() {
        if ("".equals(named)) {
            // An unset shell variable expands to this, which would revert all keys.
            throw new UsageError("KEY is blank; omit it to revert all keys of the agent");
        }
        String key = named == null ? "" : named;
        Revert revert = Revert.key(StateKey.of(agent, key));
        if ((toVersion == null) == to.isEmpty()) {
            throw new UsageError("specify either --to, or --to-version with a KEY");
        }
        if (toVersion != null) {
            if (key.isEmpty() || toVersion < 1) {
                throw new UsageError("--to-version requires a KEY and must be 1 or more");
            }
            return revert.toVersion(toVersion);
        }
        Moment moment = Moment.parse(to);
        return moment instanceof Moment.Commit commit
                ? revert.to(commit.commitTs())
                : revert.to(((Moment.Time) moment).time());
    }
}
