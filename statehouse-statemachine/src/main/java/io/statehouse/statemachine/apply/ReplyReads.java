package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.ledger.ReplyLedger;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Fingerprint;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.view.AgentChanges;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what one log entry reads to reply to retries and to failed conditions on agents.
 *
 * <p>Such a command takes a few bytes in the log, but its reply may need a whole earlier commit. Once the limit is reached, only
 * commands of the same kind are refused. The refusal is not stored, so the caller's retry is decided in a later entry.
 */
final class ReplyReads {
    /** The approximate heap of the parts of a reply, which is held until the entry is written. */
    private static final long BYTES_PER_VERSION = 24;

    private static final long BYTES_PER_DELETED_KEY = 256;

    private final ReplyLedger ledger;
    private final AgentChanges agentChanges;
    private final Rows rows;
    private final Rows counted = new JournalCounter();
    private long retryBytes;

    ReplyReads(ReplyLedger ledger, AgentChanges agentChanges, Rows rows) {
        this.ledger = ledger;
        this.agentChanges = agentChanges;
        this.rows = rows;
    }

    /** Returns the original reply or a transient refusal for a retry, or null if the command's id is new. */
    @Nullable
    Reply replyToRetry(ClientCommand command, Fingerprint requested, Applied now) {
        if (isExhausted(retryBytes, now) && hasCommitted(command)) {
            return refusal(retryBytes);
        }
        Reply known = ledger.answer(command, requested, now, counted);
        if (known instanceof Reply.Committed committed) {
            retryBytes += BYTES_PER_VERSION * committed.versions().size();
            for (Reply.DeletedKey deleted : committed.deleted()) {
                retryBytes += BYTES_PER_DELETED_KEY + Sizes.of(deleted.key());
            }
        }
        return known;
    }

    /** Returns a transient refusal if reporting a failed condition would read beyond the limit, or else null. */
    @Nullable
    Reply refusalOfConditions(CommitTransaction commit, Applied now) {
        if (isExhausted(agentChanges.journalBytes(), now)) {
            for (CommitCondition condition : commit.conditions()) {
                if (condition instanceof CommitCondition.AgentUnchangedSince since
                        && agentChanges.needsJournal(since.commitTs(), since.agent())) {
                    return refusal(agentChanges.journalBytes());
                }
            }
        }
        return null;
    }

    private static boolean isExhausted(long bytes, Applied now) {
        return bytes >= Limits.ENTRY_READ_BYTES_MAX && now.featureLevel() >= FeatureLevel.BOUNDED_REPLY_READS;
    }

    /** Only a commit has a large reply. Its index row, unlike its reply, is empty. */
    private boolean hasCommitted(ClientCommand command) {
        return rows.first(Table.TRANSACTIONS, KeyRange.ofPrefix(KeyCodec.ofTransactions(command.txnId()))) != null;
    }

    private static Reply refusal(long bytes) {
        return new Reply.LimitExceeded(Limits.ENTRY_READS, Limits.ENTRY_READ_BYTES_MAX, bytes);
    }

    /** Counts the journal only: which rows of the ledger are read depends on this replica's cache of ids. */
    private final class JournalCounter implements Rows {
        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            byte[] row = rows.get(table, key);
            retryBytes += table == Table.JOURNAL && row != null ? row.length : 0;
            return row;
        }

        @Override
        public Cursor ascending(Table table, KeyRange range) {
            return rows.ascending(table, range);
        }
    }
}
