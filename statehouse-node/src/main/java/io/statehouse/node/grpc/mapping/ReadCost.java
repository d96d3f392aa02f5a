package io.statehouse.node.grpc.mapping;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.state.StoredEntry;
import org.jspecify.annotations.Nullable;

/** Bounds the read work of one request, summed over all its listings, when filters drop much of what is read. */
public final class ReadCost {
    private static final long BYTES_MAX = 32L << 20;
    private static final int STEPS_MAX = 16;

    /** Limits part reads: many value prefixes fit in a page, and each prefix of a large value reads a 256 KiB part. */
    public static final int PARTS_MAX = 128;

    private long bytes;
    private int steps = 1;
    private int parts;

    void read(long valueBytes) {
        bytes += valueBytes;
    }

    void readPart() {
        parts++;
    }

    /** Counts the part that must be read to return the prefix of a large value. */
    void readStart(@Nullable JsonBytes value, ValueForm form) {
        if (value != null && value.isInParts() && form.isStart()) {
            readPart();
        }
    }

    /** Counts like readStart, but throws above the limit. For unpaged reads, which return everything or fail. */
    void readStartOfMany(@Nullable StoredEntry entry, ValueForm form) {
        readStart(entry == null ? null : entry.value(), form);
        if (parts > PARTS_MAX) {
            throw Refusals.limitExceeded("largeValueStartsMax (request fewer keys at once)", PARTS_MAX, parts);
        }
    }

    /** Returns whether the page must end even though it has room for more. */
    boolean hasReadManyParts() {
        return parts >= PARTS_MAX;
    }

    /** Returns whether a listing may scan another batch, and counts that batch. Its first batch is not counted. */
    boolean mayContinue() {
        return bytes <= BYTES_MAX && steps++ < STEPS_MAX;
    }
}
