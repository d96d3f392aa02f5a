package io.statehouse.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A half-open range of keys in unsigned byte order. A null end means that it has no upper bound. */
public final class KeyRange {
    private static final KeyRange ALL = new KeyRange(new byte[0], null);

    private final byte[] from;
    private final byte @Nullable [] to;

    private KeyRange(byte[] from, byte @Nullable [] to) {
        this.from = from;
        this.to = to;
    }

    public static KeyRange all() {
        return ALL;
    }

    public static KeyRange between(byte[] from, byte @Nullable [] to) {
        return new KeyRange(from, to);
    }

    /** Returns the range of all keys with a prefix. */
    public static KeyRange ofPrefix(byte[] prefix) {
        return new KeyRange(prefix, endOfPrefix(prefix));
    }

    /** Returns the part of this range at or after a key. */
    public KeyRange startingAt(byte[] key) {
        return Arrays.compareUnsigned(key, from) > 0 ? new KeyRange(key, to) : this;
    }

    /** Returns the part of this range strictly after a key. */
    public KeyRange startingAfter(byte[] key) {
        return startingAt(Arrays.copyOf(key, key.length + 1));
    }

    public byte[] from() {
        return from;
    }

    public byte @Nullable [] to() {
        return to;
    }

    public boolean holds(byte[] key) {
        return !isBefore(key) && !isBeyond(key);
    }

    public boolean isBefore(byte[] key) {
        return Arrays.compareUnsigned(key, from) < 0;
    }

    public boolean isBeyond(byte[] key) {
        return to != null && Arrays.compareUnsigned(key, to) >= 0;
    }

    /** Returns the smallest key above all keys with the prefix; null if there is none. */
    private static byte @Nullable [] endOfPrefix(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xFF) {
                byte[] end = Arrays.copyOf(prefix, last + 1);
                end[last]++;
                return end;
            }
        }
        return null;
    }
}
