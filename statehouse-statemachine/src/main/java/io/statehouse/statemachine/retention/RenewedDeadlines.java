package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restarts the TTL of keys that were written while log time was ahead. Otherwise their lifetime would grow by the
 * amount that log time was set back.
 *
 * <p>The deadlines are scanned once after each reset, a bounded number per command. A row in {@link Table#META} holds
 * the last deadline scanned and is deleted when the scan ends.
 */
public final class RenewedDeadlines {
    private static final byte[] PLACE = "renewed deadlines".getBytes(StandardCharsets.UTF_8);
    private static final byte[] START = new byte[0];
    private static final int ROWS_MAX = 1_000;

    /** Limits the value bytes of the commits read in one step; the last commit may exceed it. */
    private static final long BYTES_MAX = 4 << 20;

    private final CommitPoint point;
    private final KeyHeads heads;
    private final Rows rows;
    private final List<LogTimeResets.Span> ahead;
    private final List<KeyEvent> renewed = new ArrayList<>();

    /** The last commit read, cached because keys written together often expire together. */
    private @Nullable CommittedTransaction read;

    private long bytes;

    private RenewedDeadlines(CommitPoint point, KeyHeads heads, Rows rows) {
        this.point = point;
        this.heads = heads;
        this.rows = rows;
        this.ahead = LogTimeResets.datedAfter(point, rows);
    }

    /** Starts a scan of all deadlines after log time was set back. */
    public static void begin(WriteUnit unit) {
        unit.put(Table.META, PLACE, START);
    }

    /** Returns whether a scan is unfinished. */
    public static boolean isInProgress(Rows rows) {
        return rows.get(Table.META, PLACE) != null;
    }

    /** Copies the scan position to another store that has the same deadlines. */
    public static void carryOver(Rows from, WriteUnit unit) {
        byte[] place = from.get(Table.META, PLACE);
        if (place != null) {
            unit.put(Table.META, PLACE, place);
        }
    }

    /**
     * Scans the next deadlines and returns puts that renew the affected keys.
     *
     * @param point the commit that will contain the puts
     */
    public static List<KeyEvent> next(CommitPoint point, KeyHeads heads, WriteUnit unit) {
        byte[] place = unit.get(Table.META, PLACE);
        if (place == null) {
            return List.of();
        }
        RenewedDeadlines deadlines = new RenewedDeadlines(point, heads, unit);
        byte[] reached = deadlines.walk(place);
        if (reached == null) {
            unit.delete(Table.META, PLACE);
        } else {
            unit.put(Table.META, PLACE, reached);
        }
        return deadlines.renewed;
    }

    /** Returns the last deadline scanned; null if the scan is complete. */
    private byte @Nullable [] walk(byte[] place) {
        byte[] last = place;
        try (Cursor cursor = rows.ascending(Table.DEADLINES, KeyRange.all().startingAfter(place))) {
            for (int scanned = 0; scanned < ROWS_MAX && bytes < BYTES_MAX; scanned++) {
                if (!cursor.advance()) {
                    return null;
                }
                last = cursor.key();
                scan(KeyCodec.keyOfDeadline(last), KeyCodec.number(last));
            }
        }
        return last;
    }

    /** Renews a key if it still has this deadline and was written while log time was ahead. */
    private void scan(Key key, long expiresMillis) {
        if (!heads.exists(key.agent().timeline(), key.agent().namespace())) {
            return;
        }
        if (rows.get(Table.HEADS, KeyCodec.ofKey(key)) == null) {
            // The value is inherited, and the past of an ancestor does not change.
            return;
        }
        KeyHead head = heads.headOf(key);
        if (head.expiresMillis() == expiresMillis && ahead.stream().anyMatch(span -> span.holds(head.commitTs()))) {
            CommittedTransaction commit = read(head.commitTs());
            long expires = point.wallMillis() + expiresMillis - commit.wallMillis();
            renewed.add(new KeyEvent.EntryPut(
                    key, head.version() + 1, put(key, head, commit).value(), expires));
        }
    }

    private CommittedTransaction read(CommitTs at) {
        CommittedTransaction known = read;
        if (known != null && known.commitTs().equals(at)) {
            return known;
        }
        CommittedTransaction commit = JournalCodec.read(at, rows);
        for (KeyEvent event : commit.events()) {
            bytes += event instanceof KeyEvent.EntryPut put ? put.value().weight() : 0;
        }
        read = commit;
        return commit;
    }

    private static KeyEvent.EntryPut put(Key key, KeyHead head, CommittedTransaction commit) {
        for (KeyEvent event : commit.events()) {
            if (event instanceof KeyEvent.EntryPut put
                    && put.version() == head.version()
                    && put.key().equals(key)) {
                return put;
            }
        }
        throw new StoreFailedException("the head version " + head.version() + " of a key is not in commit "
                + commit.commitTs() + "; this replica must stop");
    }
}
