package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads the rows in which earlier releases listed several commits of an agent or a namespace.
 *
 * <p>The key ends with the last commit, and the value holds the delta from each commit to the previous one. A row for a
 * single commit therefore has an empty value, as do all rows that this release writes.
 */
public final class ListCodec {
    private static final int VARINT_BITS = 7;
    private static final int VARINT_DIGIT = 0x7F;
    private static final int VARINT_BYTES_MAX = 9;

    private ListCodec() {}

    /** Returns the commits of a row in ascending order. */
    public static long[] decode(Row row) {
        long[] commits = new long[1 + countOf(row.value())];
        int index = commits.length - 1;
        commits[index] = KeyCodec.commitTsOfListed(row.key()).value();
        for (ByteBuffer value = ByteBuffer.wrap(row.value()); value.hasRemaining(); index--) {
            commits[index - 1] = before(commits[index], value);
        }
        return commits;
    }

    /** Returns a row key without its commit_ts suffix. */
    public static byte[] parentOf(byte[] key) {
        return Arrays.copyOf(key, key.length - Long.BYTES);
    }

    private static int countOf(byte[] value) {
        int count = 0;
        for (byte next : value) {
            // Only the last byte of a varint has its high bit clear.
            count += next >= 0 ? 1 : 0;
        }
        if (value.length > 0 && value[value.length - 1] < 0) {
            throw unreadable();
        }
        return count;
    }

    private static long before(long commit, ByteBuffer value) {
        long back = 0;
        int shift = 0;
        byte next;
        do {
            if (shift == VARINT_BITS * VARINT_BYTES_MAX || !value.hasRemaining()) {
                throw unreadable();
            }
            next = value.get();
            back |= (long) (next & VARINT_DIGIT) << shift;
            shift += VARINT_BITS;
        } while (next < 0);
        if (back < 1 || back >= commit) {
            throw unreadable();
        }
        return commit - back;
    }

    private static StoreFailedException unreadable() {
        return new StoreFailedException("a row that lists commits cannot be read; this replica must stop");
    }
}
