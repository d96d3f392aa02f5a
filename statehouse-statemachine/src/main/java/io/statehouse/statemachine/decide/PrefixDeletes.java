package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.KeyHeads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds and records the keys that one transaction deletes by prefix, and enforces the limits on them. */
final class PrefixDeletes {
    /** The approximate cost of examining a key, in bytes of a log entry's work budget. */
    private static final int WORK_BYTES_PER_KEY = 256;

    /** The cost per key on a timeline, where a lookup may have to search every ancestor. */
    private static final int WORK_BYTES_PER_INHERITED_KEY = WORK_BYTES_PER_KEY * Limits.TIMELINE_DEPTH_MAX;

    /** The cost of examining an earlier event of the same transaction. */
    private static final int WORK_BYTES_PER_EVENT = 32;

    /** About what the event and the rows of a deleted key take in the heap until the entry is written. */
    private static final long HEAP_BYTES_PER_DELETE = 2 << 10;

    private static final long NAME_COPIES = 8;

    private final Limits limits;
    private final Edits work;
    private final List<Reply.DeletedKey> deleted = new ArrayList<>();
    private long nameBytes;

    PrefixDeletes(Limits limits, Edits work) {
        this.limits = limits;
        this.work = work;
    }

    List<Reply.DeletedKey> deleted() {
        return deleted;
    }

    /**
     * Returns the keys that match the prefix, possibly including some without a value: stored keys in byte order, then
     * keys that the transaction has written.
     */
    Set<Key> keys(KeyOperation.DeletePrefix all, KeyHeads heads, List<KeyEvent> made) throws Edits.TooLargeException {
        if (heads.featureLevel() >= FeatureLevel.BOUNDED_STEPS) {
            work.requireRoomForDeletes();
        }
        int perKey = all.agent().timeline().equals(TimelineId.MAIN) ? WORK_BYTES_PER_KEY : WORK_BYTES_PER_INHERITED_KEY;
        // A scan too large for any transaction must not be reported as a full entry, or callers would retry.
        int max = (int) Math.min(limits.prefixKeysMax(), Limits.EDIT_WORK_BYTES_MAX / perKey - 1);
        // Read only what the entry's budget allows, plus one key to detect that the budget is exceeded.
        int read = (int) Math.min(max, work.entryRoom() / perKey);
        KeyHeads.Found found = heads.keysOf(all.agent(), all.prefix(), read + 1);
        work.spend((long) perKey * found.probes() + (long) WORK_BYTES_PER_EVENT * made.size());
        atMost("prefixKeysMax", max, found.probes());
        Set<Key> keys = new LinkedHashSet<>(found.keys());
        for (KeyEvent event : made) {
            Key key = event.key();
            if (key.agent().equals(all.agent()) && key.name().startsWith(all.prefix())) {
                keys.add(key);
            }
        }
        return keys;
    }

    void add(Reply.DeletedKey key) throws Edits.TooLargeException {
        deleted.add(key);
        nameBytes += Sizes.of(key.key());
        work.countDelete(HEAP_BYTES_PER_DELETE + NAME_COPIES * Sizes.of(key.key()));
        atMost("prefixDeletesMax", limits.prefixDeletesMax(), deleted.size());
        atMost("prefixDeleteBytesMax", limits.prefixDeleteBytesMax(), nameBytes);
    }

    private static void atMost(String limit, long max, long actual) throws Edits.TooLargeException {
        if (actual > max) {
            throw new Edits.TooLargeException(new Reply.LimitExceeded(limit, max, actual));
        }
    }
}
