package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the commits that reset log time. Between two resets, wall times in the journal never decrease.
 *
 * <p>Resets are recognized by their transaction ids. A client that uses such an id only adds a harmless boundary at
 * which wall times do not actually drop.
 */
public final class LogTimeResets {
    private static final String ID_START = "log-time-reset-";

    private LogTimeResets() {}

    public static TxnId idOf(CommitTs at) {
        return new TxnId(ID_START + at);
    }

    /** Returns whether a commit's id marks it as a reset. */
    public static boolean isReset(TxnId id, CommitTs at) {
        return id.value().startsWith(ID_START) && id.equals(idOf(at));
    }

    /** Returns all resets, newest first. Skips client ids that merely share the prefix, of which there may be many. */
    static List<CommitTs> all(Rows rows) {
        List<CommitTs> resets = new ArrayList<>();
        KeyRange ids = KeyRange.ofPrefix(ID_START.getBytes(StandardCharsets.UTF_8));
        try (Cursor cursor = rows.ascending(Table.TRANSACTIONS, ids)) {
            while (cursor.advance()) {
                CommitTs at = KeyCodec.commitTsOfTransaction(cursor.key());
                if (Arrays.equals(cursor.key(), KeyCodec.ofTransaction(idOf(at), at))) {
                    resets.add(at);
                }
            }
        }
        resets.sort(Comparator.comparingLong(CommitTs::value).reversed());
        return resets;
    }

    /** A range of commits; {@code from} is inclusive and {@code to} is exclusive. */
    public record Span(CommitTs from, CommitTs to) {
        public boolean holds(CommitTs at) {
            return !from.isAfter(at) && to.isAfter(at);
        }
    }

    /** Returns the commits that precede a point but have later wall times, because log time was reset in between. */
    public static List<Span> datedAfter(CommitPoint point, Rows rows) {
        List<Span> later = new ArrayList<>();
        List<CommitTs> starts = all(rows);
        starts.add(CommitTs.ZERO.next());
        CommitTs end = point.commitTs();
        for (CommitTs start : starts) {
            CommitTs last = new CommitTs(end.value() - 1);
            if (end.isAfter(start) && recorded(last, rows) > point.wallMillis()) {
                CommitTs before = new CommitTs(start.value() - 1);
                later.add(new Span(
                        latestAt(point.wallMillis(), before, last, rows).next(), end));
            }
            end = start;
        }
        return later;
    }

    /**
     * Returns the last commit in a range whose wall time is at or before the given time. Uses binary search, because
     * wall times do not decrease between two resets.
     *
     * @param from a commit known to be early enough; it is not read
     */
    static CommitTs latestAt(long wallMillis, CommitTs from, CommitTs to, Rows rows) {
        long low = from.value();
        long high = to.value();
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (recorded(new CommitTs(middle), rows) <= wallMillis) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return new CommitTs(low);
    }

    /** Returns the wall time of the latest reset; 0 = never. */
    public static long latestMillis(Rows rows) {
        List<CommitTs> resets = all(rows);
        return resets.isEmpty() ? 0 : recorded(resets.getFirst(), rows);
    }

    /**
     * Returns the wall time of a commit, corrected for resets. A time that is ahead of log time is capped at the times
     * of the resets that followed the commit.
     */
    public static long wallMillis(CommitTs at, long logWallMillis, Rows rows) {
        long wallMillis = recorded(at, rows);
        if (wallMillis > logWallMillis) {
            for (CommitTs reset : all(rows)) {
                wallMillis = reset.isAfter(at) ? Math.min(wallMillis, recorded(reset, rows)) : wallMillis;
            }
        }
        return wallMillis;
    }

    private static long recorded(CommitTs at, Rows rows) {
        return JournalCodec.decodeWallMillis(JournalCodec.rowOf(at, rows));
    }
}
