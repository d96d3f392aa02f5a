package io.statehouse.statemachine.event;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.RecordedRead;
import java.util.List;

/**
 * The events and metadata of one commit, stored as one row of the journal.
 *
 * @param owner the owner of the transaction id, as returned by {@link CommitTransaction#owner}
 */
public record CommittedTransaction(
        CommitTs commitTs,
        long wallMillis,
        TxnId txnId,
        List<KeyEvent> events,
        List<RecordedRead> readSet,
        CommitOrigin origin,
        String owner) {
    public CommittedTransaction {
        events = List.copyOf(events);
        readSet = List.copyOf(readSet);
    }

    /** Creates a commit whose id is owned by the namespace of its first event. */
    public CommittedTransaction(
            CommitTs commitTs,
            long wallMillis,
            TxnId txnId,
            List<KeyEvent> events,
            List<RecordedRead> readSet,
            CommitOrigin origin) {
        this(commitTs, wallMillis, txnId, events, readSet, origin, ownerOf(events));
    }

    /**
     * Returns whether the transaction id belongs to an owner. Read-only commits from before ids had owners match every
     * owner.
     */
    public boolean isOwnedBy(String asking) {
        boolean isReadOnly = owner.startsWith(CommitTransaction.NO_NAMESPACE);
        return owner.equals(asking)
                || owner.equals(CommitTransaction.NO_NAMESPACE)
                || (isReadOnly && asking.equals(CommitTransaction.ANY_READ_ONLY_OWNER));
    }

    /** Returns the default id owner, which is the namespace of the first event. */
    public static String ownerOf(List<KeyEvent> events) {
        return events.isEmpty()
                ? CommitTransaction.NO_NAMESPACE
                : events.getFirst().key().agent().namespace();
    }

    /** Returns the commit as readers see it, without the events whose key names were erased. */
    public CommittedTransaction withoutPlaceholders() {
        if (events.stream().noneMatch(event -> event.key().isPlaceholder())) {
            return this;
        }
        List<KeyEvent> named =
                events.stream().filter(event -> !event.key().isPlaceholder()).toList();
        return new CommittedTransaction(commitTs, wallMillis, txnId, named, readSet, origin, owner);
    }
}
