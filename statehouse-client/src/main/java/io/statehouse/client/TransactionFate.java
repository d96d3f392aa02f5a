package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * What became of a transaction id.
 *
 * @param status what is known of it
 * @param result the commit's answer; set when {@link Status#COMMITTED}
 * @param refusal why nothing was applied; set when {@link Status#REFUSED}
 * @param changed what was administered under the id, such as {@code tokens}; then the result is that of no commit, and its commit_ts 0. Empty for a
 *     commit
 */
public record TransactionFate(
        String transactionId,
        Status status,
        @Nullable CommitResult result,
        StatehouseException.@Nullable Refused refusal,
        String changed) {
    /** The outcome of an id under which nothing was administered. */
    public TransactionFate(
            String transactionId,
            Status status,
            @Nullable CommitResult result,
            StatehouseException.@Nullable Refused refusal) {
        this(transactionId, status, result, refusal, "");
    }

    /** What is known of a transaction id. */
    public enum Status {
        /** No outcome is known: never seen, still on its way, or forgotten (the server keeps ids for 24 hours). */
        UNKNOWN,
        /** Staged on a node by one of the published verbs; neither committed nor aborted. */
        STAGED,
        /** Applied, for good. */
        COMMITTED,
        /** Not applied, and never will be. */
        ABORTED,
        /** Decided and not applied: a condition did not hold or a limit was passed. */
        REFUSED
    }
}
