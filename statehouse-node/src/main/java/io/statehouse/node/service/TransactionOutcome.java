package io.statehouse.node.service;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Reply;
import java.util.Comparator;
import java.util.stream.Stream;

/** The outcome of a transaction id. */
public sealed interface TransactionOutcome {
    /** The transaction committed, with the reply that was or would have been sent. */
    record Committed(Reply.Committed reply) implements TransactionOutcome {}

    /**
     * The id was used for an administrative change.
     *
     * @param changed a description of what was changed
     */
    record Administered(String changed) implements TransactionOutcome {}

    record Aborted() implements TransactionOutcome {}

    /** The transaction was rejected and not applied. */
    record Refused(ServiceException why) implements TransactionOutcome {}

    record Staged() implements TransactionOutcome {}

    /** The id was never seen, is still in flight, or is no longer remembered. */
    record Unknown() implements TransactionOutcome {}

    /** Selects the outcome to report for an id used in several namespaces, preferring one that was applied. */
    static TransactionOutcome strongest(Stream<TransactionOutcome> fates) {
        return fates.min(Comparator.comparingInt(TransactionOutcome::rank)).orElseGet(Unknown::new);
    }

    private static int rank(TransactionOutcome fate) {
        return switch (fate) {
            case Committed committed -> 0;
            case Administered administered -> 1;
            case Refused refused -> 2;
            case Staged staged -> 3;
            case Aborted aborted -> 4;
            case Unknown unknown -> 5;
        };
    }

    static TransactionOutcome of(TxnId id, Reply reply) {
        return switch (reply) {
            case Reply.Committed committed -> new Committed(committed);
            case Reply.Aborted aborted -> new Aborted();
            case Reply.RetentionSet set -> new Administered("retention or quota");
            case Reply.TokensChanged changed -> new Administered("tokens");
            // This says nothing about the transaction, which may have committed.
            case Reply.LimitExceeded limit when limit.isTransient() -> throw Refusals.of(id, limit);
            // Refusals.of handles the remaining replies exhaustively.
            case Reply refusal -> new Refused(Refusals.of(id, refusal));
        };
    }
}
