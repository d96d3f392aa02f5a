package io.statehouse.node.service;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Reply;
import java.util.Comparator;
import java.util.stream.Stream;

/** What became of a transaction id. */
public sealed interface TransactionOutcome {
    /** It is committed; this is the answer it got or would have got. */
    record Committed(Reply.Committed reply) implements TransactionOutcome {}

    /**
     * It is done, and was no commit.
     *
     * @param changed what was administered
     */
    record Administered(String changed) implements TransactionOutcome {}

    record Aborted() implements TransactionOutcome {}

    /** It was decided and not applied. */
    record Refused(ServiceException why) implements TransactionOutcome {}

    record Staged() implements TransactionOutcome {}

    /** Nothing is known: never seen, still on its way, or forgotten. */
    record Unknown() implements TransactionOutcome {}

    /** What to tell of an id that stands for something in several namespaces: what was done rather than what was not. */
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
            // Which the others are is listed there.
            case Reply refusal -> new Refused(Refusals.of(id, refusal));
        };
    }
}
