package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.HoldCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.LedgerCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.Fingerprint;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;

/** Erases the rows that refer to data in the scope and that no commit leads to. */
final class Leftovers {
    private final ErasureScope scope;
    private final CommitRewriter rewriter;
    private final WriteUnit unit;

    Leftovers(ErasureScope scope, CommitRewriter rewriter, WriteUnit unit) {
        this.scope = scope;
        this.rewriter = rewriter;
        this.unit = unit;
    }

    /** Drops the parts of a version that retention has removed, without the usual grace period for readers. */
    void eraseReleased(Row released) {
        byte[] version = PartCodec.versionOfReleased(released.key());
        if (rewriter.covers(version)) {
            unit.delete(Table.READERS, released.key());
            rewriter.eraseParts(version, JsonBytes.ofTrusted(released.value()));
        }
    }

    /** Returns the range of the namespace's holds. Only main has retention, so only main has holds. */
    KeyRange holds() {
        return HoldCodec.of(namespace());
    }

    void eraseHold(Row hold) {
        if (scope.coversName(HoldCodec.decode(namespace(), hold).key())) {
            unit.delete(Table.META, hold.key());
        }
    }

    /** Removes the key from the stored reply to a refused transaction. */
    void eraseRefusal(Row refusal) {
        byte[] id = KeyCodec.txnOfRefusal(refusal.value());
        byte[] row = unit.get(Table.LEDGER, id);
        if (row == null) {
            return;
        }
        KeptReply kept = LedgerCodec.decode(row);
        Reply left = null;
        if (kept.reply() instanceof Reply.Conflict conflict && scope.coversName(conflict.key())) {
            left = new Reply.Conflict(scope.placeholderOf(conflict.key()), conflict.condition(), 0, CommitTs.ZERO);
        } else if (kept.reply() instanceof Reply.NotApplicable edit && scope.coversName(edit.key())) {
            left = new Reply.NotApplicable(scope.placeholderOf(edit.key()), edit.operation(), "the key was erased");
        }
        if (left != null) {
            unit.put(
                    Table.LEDGER,
                    id,
                    LedgerCodec.encode(new KeptReply(Fingerprint.NO_REQUEST, kept.keptWallMillis(), left, false)));
        }
    }

    /** Removes a deadline that a timeline has for an inherited key. A key that was written again keeps its deadline. */
    void eraseDeadline(Row deadline) {
        Key key = KeyCodec.keyOfDeadline(deadline.key());
        if (scope.coversName(key)
                && unit.get(Table.HEADS, KeyCodec.ofKey(key)) == null
                && unit.get(Table.HEADS, KeyCodec.onTimeline(TimelineId.MAIN, KeyCodec.ofKey(key))) == null) {
            unit.delete(Table.DEADLINES, deadline.key());
        }
    }

    private byte[] namespace() {
        return KeyCodec.ofNamespace(TimelineId.MAIN, scope.namespace());
    }
}
