package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The index of key expirations, ordered by deadline.
 *
 * <p>A row is written with each value that has a deadline and deleted once log time passes it. If the key is
 * overwritten in the meantime, the stale row stays until then and is skipped. Confined to the apply thread.
 */
public final class KeyExpirations {
    private static final byte[] EMPTY = new byte[0];

    /** The cost of an expired key, in addition to its name. */
    private static final long BYTES_PER_KEY = 256;

    /** Bounds the lookups on other timelines in one step. */
    private static final int TIMELINE_CHECKS_MAX = 4_000;

    /** A lower bound on the next deadline, which avoids reads until then. Derived, never stored. */
    private long nextMillis = Long.MIN_VALUE;

    /** Schedules the deadlines of a commit's values. */
    public void keep(CommittedTransaction commit, WriteUnit unit) {
        for (KeyEvent event : commit.events()) {
            if (event instanceof KeyEvent.EntryPut put && put.expires()) {
                schedule(put.key(), put.expiresMillis(), unit);
            }
        }
    }

    void schedule(Key key, long expiresMillis, WriteUnit unit) {
        unit.put(Table.DEADLINES, KeyCodec.ofDeadline(expiresMillis, KeyCodec.ofKey(key)), EMPTY);
        nextMillis = Math.min(nextMillis, expiresMillis);
    }

    /** Removes the next due rows and returns, in order, the keys whose value still has that deadline. */
    public List<Key> takeDue(Applied applied, int rowsMax, Allowance bytes, KeyHeads heads, WriteUnit unit) {
        List<Key> due = new ArrayList<>();
        Map<String, List<LiveTimeline>> timelines = new HashMap<>();
        Allowance checks = Allowance.of(TIMELINE_CHECKS_MAX);
        for (byte[] row : nextDue(applied.logWallMillis(), rowsMax, bytes, unit)) {
            long expiresMillis = KeyCodec.number(row);
            if (!checks.hasRoom()) {
                nextMillis = Math.min(nextMillis, expiresMillis);
                break;
            }
            unit.delete(Table.DEADLINES, row);
            Key key = KeyCodec.keyOfDeadline(row);
            // A deleted timeline leaves its deadlines behind.
            if (!heads.exists(key.agent().timeline(), key.agent().namespace())) {
                continue;
            }
            if (heads.headOf(key).expiresMillis() == expiresMillis) {
                due.add(key);
            }
            if (applied.featureLevel() >= FeatureLevel.INHERITED_EXPIRY) {
                var others = timelines.computeIfAbsent(key.agent().namespace(), name -> Timelines.all(unit, name));
                scheduleOnDescendants(key, expiresMillis, others, heads, unit);
                checks.spend(others.size());
                bytes.spend(others.size() * (BYTES_PER_KEY + row.length));
            }
        }
        return due;
    }

    /** Schedules a deadline on the descendants that still see its value, even if the ancestor has overwritten it. */
    private void scheduleOnDescendants(
            Key key, long expiresMillis, List<LiveTimeline> timelines, KeyHeads heads, WriteUnit unit) {
        Agent agent = key.agent();
        for (LiveTimeline timeline : timelines) {
            if (timeline.ancestors().stream().anyMatch(span -> span.timeline().equals(agent.timeline()))) {
                Key inherited = new Agent(timeline.timeline(), agent.namespace(), agent.id()).key(key.name());
                if (heads.headOf(inherited).expiresMillis() == expiresMillis) {
                    schedule(inherited, expiresMillis, unit);
                }
            }
        }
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

    /** Returns the next deadline in epoch milliseconds; {@link Long#MAX_VALUE} if there is none. */
    public static long next(Rows rows) {
        Row row = rows.first(Table.DEADLINES, KeyRange.all());
        return row == null ? Long.MAX_VALUE : KeyCodec.number(row.key());
    }
}
