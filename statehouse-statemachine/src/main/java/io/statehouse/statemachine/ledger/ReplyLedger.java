package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.LedgerCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Applied.Forgetting;
import io.statehouse.statemachine.state.Fingerprint;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the reply to every transaction id, so that a repeated request is answered and not repeated.
 *
 * <p>A reply is forgotten when log time has passed it by the retention, unless it is kept for good. That alone decides what an id is answered; when its row
 * is deleted does not. Deleting is bounded work beside each command: the two oldest commits and the two oldest other replies
 * are looked at.
 */
public final class ReplyLedger {
    private static final int SWEPT_PER_COMMAND = 2;

    /** An id that tells a time so near to log time was just made. */
    private static final long JUST_MADE_MAX_MILLIS = 10_000;

    private final long retentionMillis;
    private final NewIds newIds;

    /** Log time of the oldest reply not yet looked at, so that nothing is read before it is due. Derived, never stored. */
    private long nextCommitDue = Long.MIN_VALUE;

    private long nextRefusalDue = Long.MIN_VALUE;

    /** When log time was set back last: replies from before may be gone, though they are not too old. Derived, never stored. */
    private long resetMillis;

    /** @param store what keeps the replies; only this object may add some from now on */
    public ReplyLedger(Limits limits, Store store) {
        this.retentionMillis = limits.txnIdRetention().toMillis();
        this.newIds = new NewIds(store);
        this.resetMillis = LogTimeResets.latestMillis(store);
    }

    public void onReset(long logWallMillis) {
        resetMillis = logWallMillis;
        nextCommitDue = Long.MIN_VALUE;
        nextRefusalDue = Long.MIN_VALUE;
    }

    /** The answer to a request whose id has a history; null when the id is new. For the executing thread. */
    public @Nullable Reply answer(Command command, Fingerprint requested, Applied now, Rows rows) {
        boolean isNew = newIds.isNew(KeyCodec.ofTxn(command.txnId().common()));
        KeptReply kept = isNew ? null : findFirst(command, now.logWallMillis(), rows);
        if (kept == null) {
            return replyToForgotten(command, now, rows);
        }
        boolean isOther = !requested.equals(Fingerprint.NO_REQUEST)
                && !kept.fingerprint().equals(Fingerprint.NO_REQUEST)
                && !requested.equals(kept.fingerprint());
        return isOther ? new Reply.IdReused() : repeated(kept.reply());
    }

    private @Nullable KeptReply findFirst(Command command, long logWallMillis, Rows rows) {
        if (command instanceof CommitTransaction commit && commit.txnId().isCommon()) {
            // Its first try may have been sent while ids had owners.
            KeptReply kept = find(commit.txnId(), logWallMillis, rows);
            return kept == null ? find(commit.txnId().ownedBy(commit.defaultOwner()), logWallMillis, rows) : kept;
        }
        KeptReply kept = fate(command.txnId(), logWallMillis, rows);
        // What one namespace has aborted ends nothing in the others, so a caller that speaks for all can still abort it
        // there.
        boolean isForSeveral = command.txnId().isCommon() || isForAllReadOnly(command.txnId());
        boolean isAbortedInOne = command instanceof ResolveTransaction
                && isForSeveral
                && kept != null
                && kept.reply() instanceof Reply.Aborted
                && find(command.txnId(), logWallMillis, rows) == null;
        return isAbortedInOne ? null : kept;
    }

    /**
     * What an id stands for by now; null when it is for nothing. Of an id with an owner that may be a reply from before ids had owners; of one without,
     * any owner's.
     */
    public @Nullable KeptReply fate(TxnId id, long logWallMillis, Rows rows) {
        KeptReply kept = find(id, logWallMillis, rows);
        if (kept != null) {
            return kept;
        }
        if (id.isCommon()) {
            return findOwned(KeyCodec.ofOwnedTxns(id), logWallMillis, rows);
        }
        KeptReply readOnly = findReadOnly(id, logWallMillis, rows);
        if (readOnly != null) {
            return readOnly;
        }
        KeptReply common = find(id.common(), logWallMillis, rows);
        return common == null || isOfAnother(id.owner(), common.reply(), rows) ? null : common;
    }

    /** The reply kept under exactly this id and not forgotten by now; null when there is none. */
    private @Nullable KeptReply find(TxnId id, long logWallMillis, Rows rows) {
        byte[] row = rows.get(Table.LEDGER, KeyCodec.ofTxn(id));
        KeptReply kept = row == null ? null : LedgerCodec.decode(row);
        return kept == null || isForgotten(kept, logWallMillis) ? null : kept;
    }

    private static boolean isForAllReadOnly(TxnId id) {
        return id.owner().equals(CommitTransaction.LOOKING_ANYWHERE);
    }

    /** Of transactions that change nothing: who reads all namespaces speaks for the owners of all of them. */
    private @Nullable KeptReply findReadOnly(TxnId id, long logWallMillis, Rows rows) {
        if (isForAllReadOnly(id)) {
            return findOwned(KeyCodec.ofTxn(id.ownedBy(CommitTransaction.NO_NAMESPACE)), logWallMillis, rows);
        }
        return id.owner().startsWith(CommitTransaction.NO_NAMESPACE)
                ? find(id.ownedBy(CommitTransaction.LOOKING_ANYWHERE), logWallMillis, rows)
                : null;
    }

    /**
     * What was committed counts most: who resolves an id must hear of it.
     *
     * @param owned what the rows of the owners begin with
     */
    private @Nullable KeptReply findOwned(byte[] owned, long logWallMillis, Rows rows) {
        KeptReply found = null;
        try (Cursor cursor = rows.ascending(Table.LEDGER, KeyRange.ofPrefix(owned))) {
            while (cursor.advance() && !(found != null && found.reply() instanceof Reply.Committed)) {
                KeptReply kept = LedgerCodec.decode(cursor.value());
                boolean counts = found == null || kept.reply() instanceof Reply.Committed;
                found = counts && !isForgotten(kept, logWallMillis) ? kept : found;
            }
        }
        return found;
    }

    private static boolean isOfAnother(String owner, Reply reply, Rows rows) {
        return reply instanceof Reply.Committed committed
                && !JournalCodec.read(committed.commitTs(), rows).isOwnedBy(owner);
    }

    public static Reply repeated(Reply reply) {
        return reply instanceof Reply.Committed committed ? committed.again() : reply;
    }

    /** Keeps a reply under a new id. */
    public Forgetting keep(TxnId id, KeptReply kept, Forgetting forgetting, WriteUnit unit) {
        byte[] key = KeyCodec.ofTxn(id);
        unit.put(Table.LEDGER, key, LedgerCodec.encode(kept));
        newIds.add(KeyCodec.ofTxn(id.common()));
        if (kept.reply() instanceof Reply.Committed) {
            // Its place in the order of forgetting is its place in the journal.
            return forgetting;
        }
        long number = forgetting.refusals() + 1;
        unit.put(Table.REFUSALS, KeyCodec.ofNumber(number), KeyCodec.ofRefusal(kept.keptWallMillis(), key));
        return new Forgetting(number, forgetting.refusalsSwept(), forgetting.commitsSwept());
    }

    /**
     * Deletes a few rows that log time has passed.
     *
     * @param bytes bounds the journal rows that are read for the ids of their commits
     */
    public Forgetting sweep(Forgetting before, CommitTs latest, long logWallMillis, Allowance bytes, WriteUnit unit) {
        Forgetting forgetting = before;
        for (int swept = 0; swept < SWEPT_PER_COMMAND; swept++) {
            forgetting = sweepRefusal(sweepCommit(forgetting, latest, logWallMillis, bytes, unit), logWallMillis, unit);
        }
        return forgetting;
    }

    private Forgetting sweepCommit(
            Forgetting forgetting, CommitTs latest, long logWallMillis, Allowance bytes, WriteUnit unit) {
        if (!bytes.hasRoom() || !latest.isAfter(forgetting.commitsSwept()) || !isDue(nextCommitDue, logWallMillis)) {
            return forgetting;
        }
        CommitTs at = forgetting.commitsSwept().next();
        byte[] row = require(unit.get(Table.JOURNAL, KeyCodec.ofNumber(at.value())), "commit " + at);
        nextCommitDue = JournalCodec.decodeWallMillis(row);
        if (!isDue(nextCommitDue, logWallMillis)) {
            return forgetting;
        }
        nextCommitDue = Long.MIN_VALUE;
        // Spent only now: whether a row that is not due gets read depends on what this replica remembers.
        bytes.spend(row.length);
        TxnId id = JournalCodec.decodeOwnedTxnId(row);
        if (!deleteIfForgotten(KeyCodec.ofTxn(id.common()), logWallMillis, unit)) {
            boolean unused = deleteIfForgotten(KeyCodec.ofTxn(id), logWallMillis, unit);
        }
        return new Forgetting(forgetting.refusals(), forgetting.refusalsSwept(), at);
    }

    private Forgetting sweepRefusal(Forgetting forgetting, long logWallMillis, WriteUnit unit) {
        if (forgetting.refusals() == forgetting.refusalsSwept() || !isDue(nextRefusalDue, logWallMillis)) {
            return forgetting;
        }
        long number = forgetting.refusalsSwept() + 1;
        byte[] order = KeyCodec.ofNumber(number);
        byte[] refusal = require(unit.get(Table.REFUSALS, order), "refusal " + number);
        nextRefusalDue = KeyCodec.number(refusal);
        if (!isDue(nextRefusalDue, logWallMillis)) {
            return forgetting;
        }
        nextRefusalDue = Long.MIN_VALUE;
        boolean unused = deleteIfForgotten(KeyCodec.txnOfRefusal(refusal), logWallMillis, unit);
        unit.delete(Table.REFUSALS, order);
        return new Forgetting(forgetting.refusals(), number, forgetting.commitsSwept());
    }

    /** An id that was forgotten may have been used again: then its row is young, and stays. */
    private boolean deleteIfForgotten(byte[] id, long logWallMillis, WriteUnit unit) {
        byte[] row = unit.get(Table.LEDGER, id);
        boolean isForgotten = row != null && isForgotten(LedgerCodec.decode(row), logWallMillis);
        if (isForgotten) {
            unit.delete(Table.LEDGER, id);
        }
        return isForgotten;
    }

    /** What can still be said of a request that was answered so long ago that the answer is gone. */
    public Reply forgotten(long logWallMillis) {
        return new Reply.IdExpired(0, logWallMillis - retentionMillis);
    }

    /**
     * An id without a reply is new when it was just made. Any other may be that of a repetition that comes late, also one that is not
     * old: the clock of its client may be ahead. Only the journal knows.
     */
    private @Nullable Reply replyToForgotten(Command command, Applied now, Rows rows) {
        long madeAt = TimedId.madeAtMillis(command.txnId());
        if (madeAt == TimedId.UNKNOWN) {
            return null;
        }
        long oldestAccepted = now.logWallMillis() - retentionMillis;
        if (now.featureLevel() < FeatureLevel.IDS_OF_ANY_TIME) {
            return madeAt < oldestAccepted ? new Reply.IdExpired(madeAt, oldestAccepted) : null;
        }
        boolean isJustMade = Math.abs(madeAt - now.logWallMillis()) <= JUST_MADE_MAX_MILLIS;
        boolean isBeforeReset = madeAt <= resetMillis + JUST_MADE_MAX_MILLIS;
        Reply first = isJustMade && !isBeforeReset ? null : CommitRecall.recall(command, rows);
        if (first == null) {
            return null;
        }
        boolean isDerivable = command instanceof CommitTransaction commit
                ? commit.isDerivableFromEvents()
                : command.featureLevel() < FeatureLevel.PREFIX_DELETES;
        return isDerivable ? first : new Reply.IdExpired(madeAt, oldestAccepted);
    }

    private boolean isForgotten(KeptReply kept, long logWallMillis) {
        return !kept.isForGood() && isForgotten(kept.keptWallMillis(), logWallMillis);
    }

    private boolean isForgotten(long keptWallMillis, long logWallMillis) {
        return keptWallMillis < logWallMillis - retentionMillis;
    }

    /** A reply of a time from which log time was set back is passed over, and kept: others must not wait for that time. */
    private boolean isDue(long keptWallMillis, long logWallMillis) {
        return isForgotten(keptWallMillis, logWallMillis) || keptWallMillis > logWallMillis;
    }

    private static byte[] require(byte @Nullable [] row, String what) {
        if (row == null) {
            throw new StoreFailedException(what + " is missing; this replica must stop");
        }
        return row;
    }
}
