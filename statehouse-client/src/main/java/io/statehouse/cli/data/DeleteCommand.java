package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.StateKey;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = "Deletes a key, or many in one commit. Their history stays.",
        footer = {
            "",
            "Examples:",
            "  statehousectl delete ada plan --expect-version 4",
            "  statehousectl delete ada --prefix tool/",
            "  statehousectl delete ada --all"
        })
public final class DeleteCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Delete all keys with this prefix, up to 10000.")
    String prefix = "";

    @Option(names = "--all", description = "Delete all keys of the agent, up to 10000.")
    boolean isAll;

    @Mixin
    WriteOptions options = new WriteOptions();

    @Override
    public void run() {
        if (Stream.of(!key.isEmpty(), !prefix.isEmpty(), isAll).filter(is -> is).count() != 1) {
            throw new UsageError("specify what to delete: a KEY, --prefix TEXT or --all");
        }
        StateKey where = StateKey.of(agent, key.isEmpty() ? prefix : key);
        if (key.isEmpty() && options.isAboutOneKey()) {
            throw new UsageError("--expect-version and --if-absent require a single KEY");
        }
        var transaction = Commit.builder();
        Commit commit =
                options.complete(key.isEmpty() ? transaction.deletePrefix(where) : transaction.delete(where), where);
        CommitResult result = session.client().commit(commit);
        int deleted = result.deleted().size();
        WriteOptions.report(result, commit.id() != null, session, "deleted " + Plural.of(deleted, "key"));
    }
}
