package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The order in which keys lose their values by time.
 *
 * <p>A row is written with a value that has a deadline and taken away when log time has passed it. A key that was written
 * again meanwhile keeps its old row until then: it is passed over. For the executing thread.
 */
public final class KeyExpirations {
    private static final byte[] EMPTY = new byte[0];

    /** What an expired key costs in addition to its name. */
    private static final long BYTES_PER_KEY = 256;

    /** No row is due before; so that nothing is read before it is. Derived, never stored. */
    private long nextMillis = Long.MIN_VALUE;

    /** Puts the rows for the values of a commit that have a deadline. */
    public void keep(CommittedTransaction commit, WriteUnit unit) {
        for (KeyEvent event : commit.events()) {
            if (event instanceof KeyEvent.EntryPut put && put.expires()) {
                unit.put(Table.DEADLINES, KeyCodec.ofDeadline(put.expiresMillis(), KeyCodec.ofKey(put.key())), EMPTY);
                nextMillis = Math.min(nextMillis, put.expiresMillis());
            }
        }
    }

    /** Takes the next due rows away and returns the keys that still hold the value with that deadline, in order. */
    public List<Key> takeDue(long logWallMillis, int rowsMax, Allowance bytes, KeyHeads heads, WriteUnit unit) {
        List<Key> due = new ArrayList<>();
        for (byte[] row : nextDue(logWallMillis, rowsMax, bytes, unit)) {
            unit.delete(Table.DEADLINES, row);
            Key key = KeyCodec.keyOfDeadline(row);
            // A timeline that was deleted has deadlines, and nothing that could end.
            boolean isThere = heads.isThere(key.agent().timeline(), key.agent().namespace());
            if (isThere && heads.headOf(key).expiresMillis() == KeyCodec.number(row)) {
                due.add(key);
            }
        }
        return due;
    }

    private List<byte[]> nextDue(long logWallMillis, int rowsMax, Allowance bytes, WriteUnit unit) {
        List<byte[]> due = new ArrayList<>();
        if (nextMillis > logWallMillis || !bytes.hasRoom()) {
            return due;
        }
        // Starts after the tombstones of the rows that were taken earlier.
        KeyRange rest = KeyRange.all().startingAt(KeyCodec.ofNumber(Math.max(0, nextMillis)));
        try (Cursor cursor = unit.ascending(Table.DEADLINES, rest)) {
            nextMillis = Long.MAX_VALUE;
            while (nextMillis == Long.MAX_VALUE && cursor.advance()) {
                if (due.size() < rowsMax && bytes.hasRoom() && KeyCodec.number(cursor.key()) <= logWallMillis) {
                    due.add(cursor.key());
                    bytes.spend(BYTES_PER_KEY + cursor.key().length);
                } else {
                    nextMillis = KeyCodec.number(cursor.key());
                }
            }
        }
        return due;
    }

    /** When the next row is due, in milliseconds since 1970; {@link Long#MAX_VALUE} when there is none. */
    public static long next(Rows rows) {
        Row row = rows.first(Table.DEADLINES, KeyRange.all());
        return row == null ? Long.MAX_VALUE : KeyCodec.number(row.key());
    }
}
