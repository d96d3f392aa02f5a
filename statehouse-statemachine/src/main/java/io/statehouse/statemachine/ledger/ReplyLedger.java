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
import io.statehouse.statemachine.state.Applied.LedgerSweep;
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
 * Stores the reply to each transaction id, so that a retry gets the same reply and is not applied again.
 *
 * <p>A reply expires when it is older than the retention period in log time, unless it is permanent. Replies depend
 * only on this rule, not on when the row is deleted. Deletion is bounded work after each command, which examines the
 * two oldest commits and the two oldest other replies.
 */
public final class ReplyLedger {
    private static final int SWEPT_PER_COMMAND = 2;

    /** An id whose timestamp is within this distance of log time counts as just created. */
    private static final long FRESH_ID_MAX_MILLIS = 10_000;

    private final long retentionMillis;
    private final NewIds newIds;

    /** Log time of the oldest reply not yet swept, cached to avoid reads before it is due. Derived, never stored. */
    private long nextCommitDue = Long.MIN_VALUE;

    private long nextRefusalDue = Long.MIN_VALUE;

    /**
     * The time of the last log time reset. Earlier replies may be gone although they appear unexpired. Derived, never
     * stored.
     */
    private long resetMillis;

    /**
     * @param store holds the replies; from now on, only this object may add to them
     */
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

    /** Returns the reply to a request whose id was already used, or null if the id is new. Apply thread only. */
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
            // The first attempt may have been sent with a scoped id.
            KeptReply kept = find(commit.txnId(), logWallMillis, rows);
            return kept == null ? find(commit.txnId().ownedBy(commit.defaultOwner()), logWallMillis, rows) : kept;
        }
        KeptReply kept = fate(command.txnId(), logWallMillis, rows);
        // An abort in one namespace does not affect the others, so a caller that acts for all namespaces can still
        // abort the id there.
        boolean isForSeveral = command.txnId().isCommon() || isForAllReadOnly(command.txnId());
        boolean isAbortedInOne = command instanceof ResolveTransaction
                && isForSeveral
                && kept != null
                && kept.reply() instanceof Reply.Aborted
                && find(command.txnId(), logWallMillis, rows) == null;
        return isAbortedInOne ? null : kept;
    }

    /**
     * Returns the unexpired reply for an id, or null if there is none. An id with an owner also matches a reply from
     * before ids had owners. An id without an owner matches any owner's reply.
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

    /** Returns the unexpired reply stored under exactly this id, or null if there is none. */
    private @Nullable KeptReply find(TxnId id, long logWallMillis, Rows rows) {
        byte[] row = rows.get(Table.LEDGER, KeyCodec.ofTxn(id));
        KeptReply kept = row == null ? null : LedgerCodec.decode(row);
        return kept == null || isForgotten(kept, logWallMillis) ? null : kept;
    }

    private static boolean isForAllReadOnly(TxnId id) {
        return id.owner().equals(CommitTransaction.ANY_READ_ONLY_OWNER);
    }

    /**
     * Finds the reply to a read-only transaction. A caller that may read all namespaces acts for all read-only owners.
     */
    private @Nullable KeptReply findReadOnly(TxnId id, long logWallMillis, Rows rows) {
        if (isForAllReadOnly(id)) {
            return findOwned(KeyCodec.ofTxn(id.ownedBy(CommitTransaction.NO_NAMESPACE)), logWallMillis, rows);
        }
        return id.owner().startsWith(CommitTransaction.NO_NAMESPACE)
                ? find(id.ownedBy(CommitTransaction.ANY_READ_ONLY_OWNER), logWallMillis, rows)
                : null;
    }

    /**
     * Finds a reply among several owners. Prefers a commit, because a caller that resolves the id must learn of it.
     *
     * @param owned the key prefix of the owners' rows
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

    /** Stores a reply under a new id. */
    public LedgerSweep keep(TxnId id, KeptReply kept, LedgerSweep ledgerSweep, WriteUnit unit) {
        byte[] key = KeyCodec.ofTxn(id);
        unit.put(Table.LEDGER, key, LedgerCodec.encode(kept));
        newIds.add(KeyCodec.ofTxn(id.common()));
        if (kept.reply() instanceof Reply.Committed) {
            // Commits are swept in journal order, so they need no row in the refusal queue.
            return ledgerSweep;
        }
        long number = ledgerSweep.refusals() + 1;
        unit.put(Table.REFUSALS, KeyCodec.ofNumber(number), KeyCodec.ofRefusal(kept.keptWallMillis(), key));
        return new LedgerSweep(number, ledgerSweep.refusalsSwept(), ledgerSweep.commitsSwept());
    }

    /**
     * Deletes a few expired rows.
     *
     * @param bytes limits the journal rows that are read to find the ids of commits
     */
    public LedgerSweep sweep(LedgerSweep before, CommitTs latest, long logWallMillis, Allowance bytes, WriteUnit unit) {
        LedgerSweep ledgerSweep = before;
        for (int swept = 0; swept < SWEPT_PER_COMMAND; swept++) {
            ledgerSweep =
                    sweepRefusal(sweepCommit(ledgerSweep, latest, logWallMillis, bytes, unit), logWallMillis, unit);
        }
        return ledgerSweep;
    }

    private LedgerSweep sweepCommit(
            LedgerSweep ledgerSweep, CommitTs latest, long logWallMillis, Allowance bytes, WriteUnit unit) {
        if (!bytes.hasRoom() || !latest.isAfter(ledgerSweep.commitsSwept()) || !isDue(nextCommitDue, logWallMillis)) {
            return ledgerSweep;
        }
        CommitTs at = ledgerSweep.commitsSwept().next();
        byte[] row = require(unit.get(Table.JOURNAL, KeyCodec.ofNumber(at.value())), "commit " + at);
        nextCommitDue = JournalCodec.decodeWallMillis(row);
        if (!isDue(nextCommitDue, logWallMillis)) {
            return ledgerSweep;
        }
        nextCommitDue = Long.MIN_VALUE;
        // Charge only here: whether a row that is not due gets read depends on this replica's cache.
        bytes.spend(row.length);
        TxnId id = JournalCodec.decodeOwnedTxnId(row);
        if (!deleteIfForgotten(KeyCodec.ofTxn(id.common()), logWallMillis, unit)) {
            boolean _ = deleteIfForgotten(KeyCodec.ofTxn(id), logWallMillis, unit);
        }
        return new LedgerSweep(ledgerSweep.refusals(), ledgerSweep.refusalsSwept(), at);
    }

    private LedgerSweep sweepRefusal(LedgerSweep ledgerSweep, long logWallMillis, WriteUnit unit) {
        if (ledgerSweep.refusals() == ledgerSweep.refusalsSwept() || !isDue(nextRefusalDue, logWallMillis)) {
            return ledgerSweep;
        }
        long number = ledgerSweep.refusalsSwept() + 1;
        byte[] order = KeyCodec.ofNumber(number);
        byte[] refusal = require(unit.get(Table.REFUSALS, order), "refusal " + number);
        nextRefusalDue = KeyCodec.number(refusal);
        if (!isDue(nextRefusalDue, logWallMillis)) {
            return ledgerSweep;
        }
        nextRefusalDue = Long.MIN_VALUE;
        boolean _ = deleteIfForgotten(KeyCodec.txnOfRefusal(refusal), logWallMillis, unit);
        unit.delete(Table.REFUSALS, order);
        return new LedgerSweep(ledgerSweep.refusals(), number, ledgerSweep.commitsSwept());
    }

    /** Deletes an id's row if it has expired. An expired id may have been reused, in which case the newer row stays. */
    private boolean deleteIfForgotten(byte[] id, long logWallMillis, WriteUnit unit) {
        byte[] row = unit.get(Table.LEDGER, id);
        boolean isForgotten = row != null && isForgotten(LedgerCodec.decode(row), logWallMillis);
        if (isForgotten) {
            unit.delete(Table.LEDGER, id);
        }
        return isForgotten;
    }

    /** Returns the reply for a request whose original reply has expired. */
    public Reply forgotten(long logWallMillis) {
        return new Reply.IdExpired(0, logWallMillis - retentionMillis);
    }

    /**
     * Handles an id that has no reply in the ledger. An id that was just created is new. Any other may be a late retry,
     * even if it does not look old, because the client's clock may be ahead. Only the journal can tell.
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
        boolean isJustMade = Math.abs(madeAt - now.logWallMillis()) <= FRESH_ID_MAX_MILLIS;
        boolean isBeforeReset = madeAt <= resetMillis + FRESH_ID_MAX_MILLIS;
        if (isJustMade && !isBeforeReset) {
            return null;
        }
        Reply first = CommitRecall.recall(command, rows);
        if (first == null) {
            return HollowIds.refusal(command.txnId(), rows);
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

    /**
     * Returns whether the sweep can move past a reply. A reply dated in the future by a log time reset is skipped but
     * kept, so that it does not block the sweep.
     */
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
