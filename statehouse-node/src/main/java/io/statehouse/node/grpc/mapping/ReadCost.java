package io.statehouse.node.grpc.mapping;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.state.StoredEntry;
import org.jspecify.annotations.Nullable;

/** The work of one request whose filters drop much of what it reads, summed over all its listings. */
public final class ReadCost {
    private static final long BYTES_MAX = 32L << 20;
    private static final int STEPS_MAX = 16;

    /** Many beginnings of large values fit a page, and for each a part of 256 KiB is read. */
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

    /** Counts the part that is read where a form has of a value how it begins. */
    void readStart(@Nullable JsonBytes value, ValueForm form) {
        if (value != null && value.isInParts() && form.isStart()) {
            readPart();
        }
    }

    /** The same for callers that get all or an error. */
    void readStartOfMany(@Nullable StoredEntry entry, ValueForm form) {
        readStart(entry == null ? null : entry.value(), form);
        if (parts > PARTS_MAX) {
            throw Refusals.limitExceeded("largeValueStartsMax (request fewer keys at once)", PARTS_MAX, parts);
        }
    }

    /** Whether a page ends although there is room for more. */
    boolean hasReadManyParts() {
        return parts >= PARTS_MAX;
    }

    /** Whether a listing may take one more step through the names; its first one is free. */
    boolean mayContinue() {
        return bytes <= BYTES_MAX && steps++ < STEPS_MAX;
    }
}
