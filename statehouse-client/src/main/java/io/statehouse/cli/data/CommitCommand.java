package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "commit",
        description = "Commits a transaction, given as JSON, atomically.",
        footer = {
            "",
            "Example:",
            "  statehousectl commit -f - <<'END'",
            "  {",
            "    \"operations\": [",
            "      {\"agent_id\": \"ada\", \"key\": \"plan\", \"value\": {\"step\": 2}},",
            "      {\"agent_id\": \"ada\", \"key\": \"draft\", \"delete\": true},",
            "      {\"agent_id\": \"ada\", \"key\": \"cost\", \"add\": {\"eur\": 0.25}}",
            "    ],",
            "    \"conditions\": [{\"agent_id\": \"ada\", \"key\": \"plan\", \"version_equals\": 1}],",
            "    \"actor\": \"ops\", \"labels\": {\"ticket\": \"42\"}",
            "  }",
            "  END",
            "",
            "Fields: txn_id, operations, conditions, read_set, actor, trace_id, labels.",
            "An operation has one of value, put_if_absent, append, add, merge_patch, json_patch,"
                    + " delete, delete_prefix, touch; set the last three to true. A put, an append and a touch"
                    + " may have a ttl such as 1h.",
            "A condition has one of version_equals, exists, unchanged_since; an entry of read_set has a version.",
            "Each operation, condition and read_set entry may have its own namespace."
        })
public final class CommitCommand extends CliCommand {
    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The transaction, or - to read stdin.")
    String file = "";

    @Override
    public void run() throws IOException {
        var commit = TransactionText.parse(InputText.json(file, session.in()).text());
        WriteOptions.report(session.client().commit(commit), commit.id() != null, session);
    }
}
