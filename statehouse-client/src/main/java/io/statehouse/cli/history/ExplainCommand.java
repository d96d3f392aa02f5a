package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.EventLines;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.ValueSummary;
import io.statehouse.client.Explanation;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseException;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.text.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = "Shows why something was written: the transaction, and what it had read.",
        footer = {
            "",
            "Examples:",
            "  statehousectl explain 0193f0a4-0006 --replaced --downstream",
            "  statehousectl explain ada plan --version 3",
            "Only reads that the writer recorded are shown; a transaction of the client SDK records"
                    + " them automatically."
        })
public final class ExplainCommand extends CliCommand {
    private static final String ERASED = "(erased by retention)";

    @Parameters(index = "0", paramLabel = "TXN|AGENT", description = "A transaction id; or, with KEY, an agent.")
    String first = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "A key of the agent.")
    String key = "";

    @Option(names = "--version", paramLabel = "N", description = "The version of KEY to explain.")
    @Nullable
    Long version;

    @Option(names = "--downstream", description = "Also show the later transactions that had read what it wrote.")
    boolean hasDownstream;

    @Option(names = "--replaced", description = "Also show when each value that it had read was replaced.")
    boolean hasReplaced;

    @Override
    public void run() {
        if (key.isEmpty() != (version == null)) {
            throw new UsageError("specify one transaction, or an AGENT and a KEY with --version");
        }
        var history = session.client().history();
        Explanation explanation = version == null
                ? history.explain(first, hasDownstream)
                : history.explain(StateKey.of(first, key), version, hasDownstream);
        if (session.isJson()) {
            session.output().line(json(explanation));
        } else {
            show(explanation);
        }
    }

    private void show(Explanation explanation) {
        var output = session.output();
        var event = explanation.event();
        output.line("Transaction: " + event.transactionId());
        output.line("Commit TS: " + event.commitTs() + "  " + event.committedAt());
        if (!event.origin().actor().isEmpty()) {
            output.line("Actor: " + event.origin().actor());
        }
        event.origin().labels().forEach((name, value) -> output.line("Label: " + name + "=" + value));
        output.line("Wrote:");
        event.operations()
                .forEach(operation -> output.line("  " + where(operation.key(), operation.version()) + "  "
                        + (operation.erased() ? ERASED : shown(operation.value(), "(deleted)"))));
        output.line(explanation.reads().isEmpty() ? "Reads: none recorded" : "Reads:");
        explanation
                .reads()
                .forEach(read -> output.line("  " + where(read.key(), read.version())
                        + "  " + (read.erased() ? ERASED : shown(read.value(), "(nothing)"))
                        + (read.transactionId().isEmpty() ? "" : "  txn=" + read.transactionId())
                        + shown(replacement(read))));
        if (hasDownstream) {
            output.line(explanation.downstream().isEmpty() ? "Read later by: none" : "Read later by:");
            explanation
                    .downstream()
                    .forEach(reader -> output.line("  txn=" + reader.transactionId() + "  commit_ts="
                            + reader.commitTs() + "  " + where(reader.key(), reader.version()) + sessionOf(reader)));
        }
    }

    /**
     * Returns the write that replaced a read value. Returns null if there is none, if {@code --replaced} is not set, or
     * if retention has deleted the version.
     */
    private Explanation.@Nullable Replacement replacement(Explanation.ExplainedRead read) {
        if (!hasReplaced || read.erased()) {
            return null;
        }
        try {
            return session.client().history().replacement(read);
        } catch (StatehouseException.Refused e) {
            if (e.code() == RefusalCode.VERSION_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private static String shown(Explanation.@Nullable Replacement next) {
        if (next == null) {
            return "";
        }
        return (next.exists() ? "  replaced at " : "  deleted at ") + next.commitTs() + "  " + next.committedAt();
    }

    private static String sessionOf(Explanation.DownstreamRead reader) {
        String id = reader.labels().get(RunContract.SESSION_LABEL);
        return id == null ? "" : "  session=" + Printable.name(id);
    }

    private static String where(StateKey key, long version) {
        return Printable.name(key.agentId()) + " " + Printable.name(key.key()) + "  v=" + version;
    }

    private static String shown(@Nullable Json value, String nothing) {
        return value == null ? nothing : ValueSummary.of(value.text());
    }

    private JsonLine json(Explanation explanation) {
        var reads = explanation.reads().stream().map(this::readJson).toList();
        var downstream = explanation.downstream().stream()
                .map(ExplainCommand::readerJson)
                .toList();
        return new JsonLine()
                .json("event", EventLines.jsonInFull(explanation.event()))
                .array("reads", reads)
                .array("downstream", downstream);
    }

    private static JsonLine readerJson(Explanation.DownstreamRead reader) {
        JsonLine line = new JsonLine()
                .key(reader.key())
                .number("version", reader.version())
                .number("commit_ts", reader.commitTs())
                .text("txn_id", reader.transactionId());
        return reader.labels().isEmpty() ? line : line.texts("labels", reader.labels());
    }

    private JsonLine readJson(Explanation.ExplainedRead read) {
        JsonLine line = new JsonLine()
                .key(read.key())
                .number("version", read.version())
                .number("commit_ts", read.commitTs())
                .text("txn_id", read.transactionId())
                .json("value", JsonText.of(read.value()))
                .truthIf("erased", read.erased());
        Explanation.Replacement next = replacement(read);
        return next == null
                ? line
                : line.number("replaced_ts", next.commitTs())
                        .text("replaced_at", next.committedAt().toString());
    }
}
