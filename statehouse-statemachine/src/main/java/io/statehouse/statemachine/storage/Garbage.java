package io.statehouse.statemachine.storage;

import java.util.Arrays;

/**
 * An estimate of the deleted and overwritten rows of one table that still occupy disk space.
 *
 * @param bytes before compression
 * @param first the smallest key affected
 * @param last the largest key affected, inclusive
 */
@SuppressWarnings("ArrayRecordComponent") // The keys are never modified, and instances are never compared.
record Garbage(long bytes, byte[] first, byte[] last) {
    Garbage plus(Garbage other) {
        return new Garbage(
                bytes + other.bytes,
                Arrays.compareUnsigned(first, other.first) <= 0 ? first : other.first,
                Arrays.compareUnsigned(last, other.last) >= 0 ? last : other.last);
    }
}
