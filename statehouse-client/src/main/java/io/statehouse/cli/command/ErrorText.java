package io.statehouse.cli.command;

import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.BackupFailedException;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.StatehouseException.OutcomeUnknown;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.client.StatehouseException.Unavailable;
import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.text.UnreadableTextException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** Formats a failure as one line with its cause and remedy. */
public final class ErrorText {
    private ErrorText() {}

    /** Selects the retry advice for a write whose outcome is unknown. */
    public enum Repetition {
        /** The command takes the transaction id as an option. */
        WITH_OPTION,
        /** The command's input accepts the transaction id as a field. */
        WITH_FIELD,
        /** A rerun would use a new id, so the transaction must be resolved first. */
        ONCE_RESOLVED,
        /** The command detects what it has already written, so it can be rerun immediately. */
        AT_ONCE
    }

    public static String of(Throwable failure, CommandContext session, Repetition repetition) {
        if (failure instanceof OutcomeUnknown unknown) {
            return of(unknown, repetition);
        }
        if (failure instanceof StatehouseException known) {
            return of(known, session);
        }
        // The client library throws IllegalArgumentException for invalid options and ids.
        if (failure instanceof UsageError
                || failure instanceof IllegalArgumentException
                || failure instanceof BackupFailedException
                || failure instanceof UnreadableTextException) {
            return String.valueOf(failure.getMessage());
        }
        if (failure instanceof NoSuchFileException missing) {
            return "there is no file " + missing.getFile();
        }
        if (failure instanceof IOException io) {
            return "cannot read or write: " + FileProblem.of(io);
        }
        return "unexpected " + failure.getClass().getSimpleName() + ": " + failure.getMessage()
                + "; set STATEHOUSE_DEBUG=1 to see the stack trace, and please report it";
    }

    private static String of(OutcomeUnknown unknown, Repetition repetition) {
        String id = unknown.transactionId();
        String word = ShellWord.of(id);
        String resolve = ": run statehousectl txn resolve " + word;
        return "OUTCOME_UNKNOWN: " + unknown.getMessage() + "; it may or may not have been applied"
                + switch (repetition) {
                    case WITH_OPTION -> resolve + ", or repeat the command with --txn-id " + word;
                    case WITH_FIELD -> resolve + ", or commit the same again with \"txn_id\": \"" + id + "\"";
                    case ONCE_RESOLVED -> resolve + ", and repeat the command unless the status is COMMITTED";
                    case AT_ONCE -> "";
                };
    }

    private static String of(StatehouseException failure, CommandContext session) {
        if (failure instanceof Refused refused) {
            String next = nextAfter(refused, session);
            return refused.code() + ": " + refused.getMessage() + (next.isEmpty() ? "" : "; " + next);
        }
        var unavailable = (Unavailable) failure;
        if (unavailable.isMisconnected() || unavailable.hasNodeResponded()) {
            return "UNAVAILABLE: " + unavailable.getMessage();
        }
        return "UNAVAILABLE: " + unavailable.getMessage() + "; is a node running at "
                + String.join(", ", session.endpoints())
                + "? See --address and --timeout" + session.whereTheAddressIsFrom();
    }

    private static String nextAfter(Refused refused, CommandContext session) {
        return switch (refused.code()) {
            case CONFLICT -> since(refused, "current_version", "its version is ") + "read it again and retry";
            case TRANSACTION_ID_REUSED -> "omit --txn-id, or repeat exactly the same request";
            case TRANSACTION_EXPIRED, TRANSACTION_LOST, TRANSACTION_ABORTED -> "start a new transaction";
            case COMPACTED ->
                since(refused, "oldest_commit_ts", "the oldest retained commit is ") + "choose a later point";
            case FUTURE_POINT -> since(refused, "latest_commit_ts", "the latest is ") + "choose an earlier point";
            case QUOTA_EXCEEDED ->
                refused.details().containsKey("budget")
                        ? "see statehousectl budget show " + named(refused, "budget", "BUDGET")
                        : "see statehousectl quota get " + named(refused, "namespace", "NAMESPACE");
            case UNAUTHENTICATED ->
                (session.credentials().isOffered() ? "run statehousectl login, or " : "")
                        + "see --token-file and $STATEHOUSE_TOKEN_FILE";
            case STORAGE_FULL -> "free space on the nodes' disks";
            case UNSUPPORTED -> afterUnsupported(session);
            case INVALID_REQUEST,
                    NOT_APPLICABLE,
                    RULE_BROKEN,
                    FENCED,
                    LIMIT_EXCEEDED,
                    PARTS_MISSING,
                    TRANSACTION_NOT_FOUND,
                    TRANSACTION_ALREADY_COMMITTED,
                    KEY_NOT_FOUND,
                    VERSION_NOT_FOUND,
                    PERMISSION_DENIED,
                    CHANGE_REFUSED,
                    OTHER -> "";
        };
    }

    private static String named(Refused refused, String detail, String unknown) {
        return ShellWord.of(refused.details().getOrDefault(detail, unknown));
    }

    /** Every release implements the version call, so an address that does not is not a Statehouse API. */
    private static String afterUnsupported(CommandContext session) {
        try {
            return "the server has version " + session.client().version().version()
                    + ", which is older than this statehousectl";
        } catch (StatehouseException e) {
            return e instanceof Refused refused && refused.code() == RefusalCode.UNSUPPORTED
                    ? "the address does not serve the Statehouse API; is it the Raft port (raft.addr)?"
                    : "the server is older than this statehousectl";
        }
    }

    // Omits a number that the server's message already contains.
    private static String since(Refused refused, String detail, String words) {
        String number = refused.details().get(detail);
        boolean isReported =
                number == null || String.valueOf(refused.getMessage()).contains(number);
        return isReported ? "" : words + number + ": ";
    }
}
