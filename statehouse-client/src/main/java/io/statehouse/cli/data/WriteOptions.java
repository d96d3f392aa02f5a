package io.statehouse.cli.data;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Condition;
import io.statehouse.client.Origin;
import io.statehouse.client.StateKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The transaction options of {@code put} and {@code delete}. */
final class WriteOptions {
    @Option(
            names = "--expect-version",
            paramLabel = "N",
            description = "Only if the key's latest version is N, deletes counted; 0 = never written.")
    @Nullable
    Long expectedVersion;

    @Option(names = "--if-absent", description = "Only if the key holds no value.")
    boolean isOnlyIfAbsent;

    @Mixin
    OriginOptions recorded = new OriginOptions();

    @Option(
            names = "--txn-id",
            paramLabel = "ID",
            description = "Use this transaction id, which makes the command safe to retry.")
    String transactionId = "";

    boolean isAboutOneKey() {
        return expectedVersion != null || isOnlyIfAbsent;
    }

    /** Applies the options to a transaction on one key, and builds it. */
    Commit complete(Commit.Builder transaction, StateKey key) {
        if (expectedVersion != null) {
            transaction.require(Condition.versionEquals(key, expectedVersion));
        }
        if (isOnlyIfAbsent) {
            transaction.require(Condition.absent(key));
        }
        Origin origin = recorded.origin();
        origin.labels().forEach(transaction::label);
        if (!transactionId.isEmpty()) {
            transaction.id(transactionId);
        }
        return transaction.actor(origin.actor()).traceId(origin.traceId()).build();
    }

    /** Prints the result of a commit. */
    static void report(CommitResult result, boolean isIdChosen, CommandContext session) {
        report(result, isIdChosen, session, "nothing to do");
    }

    /** Prints the result of a commit, with {@code ifNoVersion} if its only operation created no version. */
    static void report(CommitResult result, boolean isIdChosen, CommandContext session, String ifNoVersion) {
        if (session.isJson()) {
            session.output().line(json(result));
            return;
        }
        String versions = result.versions().size() == 1
                ? "version " + result.versions().get(0)
                : result.versions().size() + " operations";
        versions = result.versions().equals(List.of(0L)) ? ifNoVersion : versions;
        // With a generated id, a replayed result only means that this command retried internally.
        String before = result.replayed() && isIdChosen ? ", already committed under this transaction id" : "";
        session.output().success("Committed at " + result.commitTs() + " (" + versions + before + ")");
    }

    private static JsonLine json(CommitResult result) {
        var line = new JsonLine()
                .text("txn_id", result.transactionId())
                .number("commit_ts", result.commitTs())
                .text("committed_at", result.committedAt().toString())
                .array("versions", result.versions())
                .truth("replayed", result.replayed());
        if (!result.deleted().isEmpty()) {
            List<JsonLine> deleted = new ArrayList<>();
            result.deleted()
                    .forEach((key, version) -> deleted.add(new JsonLine()
                            .text("agent_id", key.agentId())
                            .text("key", key.key())
                            .number("version", version)));
            line.array("deleted", deleted);
        }
        return line;
    }
}
