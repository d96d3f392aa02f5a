package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.JournalValues;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Sums all version rows into a digest and optionally finds the earliest row that has no matching event. */
public final class VersionCount {
    private final Rows rows;
    private final boolean isSearching;
    private KeyRange rest = KeyRange.all();
    private StateDigest digest = StateDigest.EMPTY;
    private @Nullable CommitTs firstUnaccounted;
    private boolean isFinished;

    /**
     * Creates a scan of the version rows.
     *
     * @param isSearching whether to search for a row that has no matching event
     */
    public VersionCount(Rows rows, boolean isSearching) {
        this.rows = rows;
        this.isSearching = isSearching;
    }

    public void step(int rowsMax) {
        try (Cursor cursor = rows.ascending(Table.VERSIONS, rest)) {
            for (int count = 0; count < rowsMax; count++) {
                if (!cursor.advance()) {
                    isFinished = true;
                    return;
                }
                pass(new Row(cursor.key(), cursor.value()));
            }
            rest = rest.startingAfter(cursor.key());
        }
    }

    private void pass(Row row) {
        digest = add(row);
        CommitTs at = KeyCodec.commitTsOfVersion(row.key());
        boolean isEarlier = firstUnaccounted == null || firstUnaccounted.isAfter(at);
        if (isSearching && isEarlier && !isAccountedFor(row, at)) {
            firstUnaccounted = at;
        }
    }

    /** An unreadable row adds nothing; the digest comparison exposes it. */
    private StateDigest add(Row row) {
        try {
            return EntryCodec.add(digest, row, rows).digest();
        } catch (StoreFailedException e) {
            return digest;
        }
    }

    private boolean isAccountedFor(Row row, CommitTs at) {
        byte[] journal = rows.get(Table.JOURNAL, KeyCodec.ofNumber(at.value()));
        JournalRecord record = journal == null ? null : JournalRecord.read(journal);
        if (record == null) {
            return false;
        }
        for (KeyEvent event : record.commit().events()) {
            byte[] key = KeyCodec.ofVersion(KeyCodec.ofKey(event.key()), at, event.version());
            if (Arrays.equals(key, row.key())) {
                return !(event instanceof KeyEvent.EntryErased) && isMadeBy(event, record.commit(), row);
            }
        }
        return false;
    }

    private boolean isMadeBy(KeyEvent event, CommittedTransaction commit, Row row) {
        try {
            byte[] made = EntryCodec.encode(event, commit, JournalValues.NONE);
            return Arrays.equals(made, EntryCodec.withValue(row, rows));
        } catch (StoreFailedException e) {
            return false;
        }
    }

    public boolean isFinished() {
        return isFinished;
    }

    public StateDigest digest() {
        return digest;
    }

    /** Returns the commit of the earliest row without a matching event; null if there is none. */
    @Nullable
    CommitTs firstUnaccounted() {
        return firstUnaccounted;
    }
}
