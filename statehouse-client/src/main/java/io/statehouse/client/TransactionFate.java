package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * The status of a transaction ID and, if it has one, its outcome.
 *
 * @param transactionId the transaction ID
 * @param status the status
 * @param result the result if the status is {@link Status#COMMITTED}; otherwise null
 * @param refusal the reason if the status is {@link Status#REFUSED}; otherwise null
 * @param changed what an administrative request with this ID changed, such as {@code tokens}, or empty for an ordinary
 *     commit. An administrative request makes no commit, so its result has a {@code commit_ts} of 0
 */
public record TransactionFate(
        String transactionId,
        Status status,
        @Nullable CommitResult result,
        StatehouseException.@Nullable Refused refusal,
        String changed) {
    /**
     * Creates the status of an ID that was not used for an administrative request.
     *
     * @param transactionId the transaction ID
     * @param status the status
     * @param result the result if the status is {@link Status#COMMITTED}; otherwise null
     * @param refusal the reason if the status is {@link Status#REFUSED}; otherwise null
     */
    public TransactionFate(
            String transactionId,
            Status status,
            @Nullable CommitResult result,
            StatehouseException.@Nullable Refused refusal) {
        this(transactionId, status, result, refusal, "");
    }

    /** The status of a transaction ID. */
    public enum Status {
        /**
         * No outcome is known: the request never arrived, is still in flight, or its ID is no longer retained (24 hours
         * by default).
         */
        UNKNOWN,
        /** Staged on a node through the server-side transaction API, and neither committed nor aborted. */
        STAGED,
        /** Applied. This is final. */
        COMMITTED,
        /** Not applied, and never will be. */
        ABORTED,
        /** Rejected without being applied, because a precondition failed or a limit was exceeded. */
        REFUSED
    }
}
