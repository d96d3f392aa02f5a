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

/** Answers a repeated transaction from the journal, which has every commit for ever, when its reply is forgotten. */
public final class CommitRecall {
    private CommitRecall() {}

    /** Rebuilds the reply to a commit from its journal entry. Operations that were skipped have no version in it. */
    public static Reply.Committed replyTo(CommittedTransaction made) {
        return reply(made, changes(made.events()));
    }

    /** The first answer again; null when nothing was ever committed under the id. */
    static @Nullable Reply recall(Command command, Rows rows) {
        CommittedTransaction made = find(command.txnId(), rows);
        return made == null ? null : recall(command, made);
    }

    /** The newest commit under an id; under one with an owner, the newest of this owner. */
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

    /** The fingerprint of the first request is forgotten, so only the keys tell another request under the same id. */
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

    /** The event of each operation, an append having a second one for its item; null when the events are of other operations. */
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

    /** The same for a caller who does not say what the operations were: a put of the key that an append gives its item passes for one. */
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
