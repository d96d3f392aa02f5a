package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes most new transaction ids without a store lookup.
 *
 * <p>A version 7 UUID starts with its creation time, so a new id sorts after all ids in the ledger except the most
 * recent ones. Those are tracked in a bit set filter. Any other id needs a store lookup.
 *
 * <p>Confined to the apply thread. This is only an optimization and never changes a reply.
 */
final class NewIds {
    /** The first digit of version 7 UUIDs until the year 2527. */
    private static final byte FIRST_DIGIT = '0';

    private static final int IDS_PER_GENERATION = 1 << 14;

    /** The number of filter bits, large enough to make false positives rare. */
    private static final int MARKS = 1 << 21;

    private static final int HASH_BITS = 21;
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private Generation young = new Generation();
    private Generation old = new Generation();

    /** The greatest id that has a reply but is not in the filter; null if there is none. */
    private byte @Nullable [] lastUnmarked;

    /** A filter of ids, with the greatest id that it contains. */
    private static final class Generation {
        private final BitSet marks = new BitSet(MARKS);
        private int size;
        private byte @Nullable [] last;
    }

    NewIds(Store store) {
        try (Cursor kept = store.descending(Table.LEDGER, KeyRange.ofPrefix(new byte[] {FIRST_DIGIT}))) {
            lastUnmarked = kept.advance() ? kept.key() : null;
        }
    }

    /** Returns true if the id certainly has no reply. False means unknown. */
    boolean isNew(byte[] id) {
        int mark = mark(id);
        return isTimed(id) && sortsAfter(id, lastUnmarked) && !young.marks.get(mark) && !old.marks.get(mark);
    }

    /** Records that an id has a reply. */
    void add(byte[] id) {
        if (!isTimed(id)) {
            return;
        }
        if (young.size == IDS_PER_GENERATION) {
            lastUnmarked = later(lastUnmarked, old.last);
            old = young;
            young = new Generation();
        }
        young.marks.set(mark(id));
        young.size++;
        young.last = later(young.last, id);
    }

    private static boolean isTimed(byte[] id) {
        return id.length > 0 && id[0] == FIRST_DIGIT;
    }

    private static boolean sortsAfter(byte[] id, byte @Nullable [] other) {
        return other == null || Arrays.compareUnsigned(id, other) > 0;
    }

    private static byte @Nullable [] later(byte @Nullable [] one, byte @Nullable [] other) {
        return one == null || (other != null && sortsAfter(other, one)) ? other : one;
    }

    private static int mark(byte[] id) {
        return (Arrays.hashCode(id) * GOLDEN_RATIO) >>> (Integer.SIZE - HASH_BITS);
    }
}
