package io.statehouse.node.history;

import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the transactions that match every criterion and trims them to the matching operations. An empty or unbounded
 * criterion matches everything.
 *
 * @param fromWallMillis inclusive
 * @param toWallMillis inclusive
 */
public record HistoryFilter(
        String keyPrefix,
        Kind kind,
        List<CommitOrigin.Label> labels,
        String actor,
        long fromWallMillis,
        long toWallMillis) {
    public static final HistoryFilter ALL =
            new HistoryFilter("", Kind.ANY, List.of(), "", Long.MIN_VALUE, Long.MAX_VALUE);

    /** The kind of operation to match. */
    public enum Kind {
        ANY,
        PUTS,
        /** Includes expirations. */
        DELETES,
        EXPIRIES
    }

    public HistoryFilter {
        labels = List.copyOf(labels);
    }

    /** Returns the matching part of the transaction, or null if nothing matches. */
    @Nullable
    CommittedTransaction apply(CommittedTransaction transaction) {
        if (!matchesWhole(transaction)) {
            return null;
        }
        if (kind == Kind.ANY && keyPrefix.isEmpty()) {
            return transaction.events().isEmpty() ? null : transaction;
        }
        List<KeyEvent> events =
                transaction.events().stream().filter(this::matches).toList();
        if (events.isEmpty()) {
            return null;
        }
        return events.size() == transaction.events().size()
                ? transaction
                : new CommittedTransaction(
                        transaction.commitTs(),
                        transaction.wallMillis(),
                        transaction.txnId(),
                        events,
                        transaction.readSet(),
                        transaction.origin());
    }

    private boolean matchesWhole(CommittedTransaction transaction) {
        return transaction.wallMillis() >= fromWallMillis
                && transaction.wallMillis() <= toWallMillis
                && (actor.isEmpty() || actor.equals(transaction.origin().actor()))
                && transaction.origin().labels().containsAll(labels);
    }

    private boolean matches(KeyEvent event) {
        boolean isRightKind = switch (kind) {
            case ANY -> true;
            case PUTS ->
                event instanceof KeyEvent.EntryPut || (event instanceof KeyEvent.EntryErased gone && gone.wasPut());
            case DELETES ->
                event instanceof KeyEvent.EntryDeleted
                        || (event instanceof KeyEvent.EntryErased gone && !gone.wasPut());
            case EXPIRIES -> event instanceof KeyEvent.EntryDeleted deleted && deleted.isExpiry();
        };
        return isRightKind && event.key().name().startsWith(keyPrefix);
    }
}
