package io.statehouse.node.error;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import java.util.Map;

/** Creates the errors that report a transaction's outcome or explain why its id cannot be used. */
public final class TransactionRefusals {
    private TransactionRefusals() {}

    public static ServiceException notFound(TxnId id) {
        return of(ErrorKind.TXN_NOT_FOUND, "transaction not found", id);
    }

    public static ServiceException expired(TxnId id) {
        return of(ErrorKind.TXN_EXPIRED, "transaction expired, nothing was applied", id);
    }

    public static ServiceException alreadyCommitted(TxnId id, CommitTs at) {
        return new ServiceException(
                ErrorKind.TXN_ALREADY_COMMITTED,
                "transaction already committed at commit_ts " + at + ": " + id.value(),
                Map.of("txn_id", id.value(), "commit_ts", at.toString()));
    }

    public static ServiceException committing(TxnId id) {
        return of(ErrorKind.TXN_ALREADY_COMMITTED, "transaction is being committed", id);
    }

    public static ServiceException aborted(TxnId id) {
        return of(ErrorKind.TXN_ABORTED, "transaction was aborted, nothing was applied", id);
    }

    public static ServiceException reused(TxnId id) {
        return of(ErrorKind.TXN_ID_REUSED, "transaction id was already used for a different request", id);
    }

    /** Returns a transaction's error without its details, for callers that may not read them. */
    public static ServiceException withoutContents(TxnId id, ErrorKind kind) {
        return of(
                kind,
                "transaction was refused, nothing was applied; the token does not grant access to the reason",
                id);
    }

    public static ServiceException lost(TxnId id, String home) {
        return new ServiceException(
                ErrorKind.TXN_LOST,
                "transaction was staged on node " + home + ", which cannot be reached; nothing was applied: "
                        + id.value(),
                Map.of("txn_id", id.value(), "home", home));
    }

    static ServiceException of(ErrorKind kind, String text, TxnId id) {
        return new ServiceException(kind, text + ": " + id.value(), Map.of("txn_id", id.value()));
    }
}
