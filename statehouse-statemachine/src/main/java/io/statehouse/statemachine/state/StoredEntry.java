package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.TxnId;
import org.jspecify.annotations.Nullable;

/**
 * A version of a key with its commit metadata; without a value it is a tombstone.
 *
 * @param expiresMillis the wall time from which views show it without its value; 0 = never
 */
public record StoredEntry(
        @Nullable JsonBytes value, long version, CommitTs commitTs, long wallMillis, TxnId txnId, long expiresMillis) {
    /** Creates an entry that does not expire. */
    public StoredEntry(@Nullable JsonBytes value, long version, CommitTs commitTs, long wallMillis, TxnId txnId) {
        this(value, version, commitTs, wallMillis, txnId, 0);
    }

    /** Returns this entry as seen at a wall time: a tombstone once it has expired. */
    public StoredEntry at(long nowMillis) {
        return expiresMillis == 0 || expiresMillis > nowMillis
                ? this
                : new StoredEntry(null, version, commitTs, wallMillis, txnId, expiresMillis);
    }

    public boolean isTombstone() {
        return value == null;
    }
}
