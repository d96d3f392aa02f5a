package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers a retry whose reply has expired from the ledger by using the journal, which keeps every id up to the horizon. */
public final class CommitRecall {
    private CommitRecall() {}

    /** Rebuilds the reply to a commit from its journal entry. Operations that were skipped have no version in it. */
    public static Reply.Committed replyTo(CommittedTransaction made) {
        return reply(made, changes(made.events()));
    }

    /** Returns the original reply, or null if nothing was ever committed under the id. */
    static @Nullable Reply recall(Command command, Rows rows) {
        CommittedTransaction made = find(command.txnId(), rows);
        return made == null ? null : recall(command, made);
    }

    /** Returns the newest commit with this id. If the id has an owner, only that owner's commits count. */
    private static @Nullable CommittedTransaction find(TxnId id, Rows rows) {
        KeyRange commits = KeyRange.ofPrefix(KeyCodec.ofTransactions(id));
        try (Cursor cursor = rows.ascending(Table.TRANSACTIONS, commits)) {
            while (cursor.advance()) {
                CommittedTransaction made = JournalCodec.read(KeyCodec.commitTsOfTransaction(cursor.key()), rows);
                if (id.isCommon() || made.isOwnedBy(id.owner())) {
                    return made;
                }
            }
        }
        return null;
    }

    /** Rebuilds the reply. The original fingerprint has expired, so id reuse is detected only by comparing keys. */
    private static Reply recall(Command command, CommittedTransaction made) {
        List<KeyEvent> changes = command instanceof ResolveTransaction ? changes(made.events()) : null;
        if (command instanceof CommitTransaction commit) {
            changes = changes(commit.operations(), made.events());
        }
        return changes == null ? new Reply.IdReused() : reply(made, changes);
    }

    private static Reply.Committed reply(CommittedTransaction made, List<KeyEvent> changes) {
        return new Reply.Committed(
                made.commitTs(),
                made.wallMillis(),
                changes.stream().map(KeyEvent::version).toList(),
                true);
    }

    /** Returns the event of each operation, skipping the item event of an append; null if the events do not match. */
    private static @Nullable List<KeyEvent> changes(List<KeyOperation> operations, List<KeyEvent> events) {
        List<KeyEvent> changes = new ArrayList<>();
        int next = 0;
        for (KeyOperation operation : operations) {
            if (next >= events.size() || !mayBe(events.get(next).key(), operation.key())) {
                return null;
            }
            changes.add(events.get(next));
            next += operation instanceof KeyOperation.Append ? 2 : 1;
        }
        return next == events.size() ? changes : null;
    }

    /**
     * Infers the event of each operation when the operations are unknown. A write followed by a put of the matching
     * item key is taken for an append.
     */
    private static List<KeyEvent> changes(List<KeyEvent> events) {
        List<KeyEvent> changes = new ArrayList<>();
        for (int index = 0; index < events.size(); index++) {
            KeyEvent change = events.get(index);
            changes.add(change);
            Key item = KeyOperation.Append.item(change.key(), change.version());
            if (index + 1 < events.size() && events.get(index + 1).key().equals(item)) {
                index++;
            }
        }
        return changes;
    }

    private static boolean mayBe(Key committed, Key requested) {
        return committed.isPlaceholder() || committed.equals(requested);
    }
}
