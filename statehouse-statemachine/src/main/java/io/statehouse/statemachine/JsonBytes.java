package io.statehouse.statemachine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A JSON value as its original UTF-8 text, preserved byte for byte, or a {@link LargeValue} reference. */
public final class JsonBytes {
    private final byte[] stored;

    /** Computed lazily and cached: the fingerprint, commitment and digest all need it, and a value may be large. */
    private @Nullable Hash hash;

    private JsonBytes(byte[] stored) {
        this.stored = stored;
    }

    /**
     * Wraps valid JSON text, or bytes returned by {@link #stored}. The array is not copied and must not be modified.
     */
    public static JsonBytes ofTrusted(byte[] stored) {
        return new JsonBytes(stored);
    }

    /** Wraps a reference to a value that is stored in parts. */
    public static JsonBytes of(LargeValue value) {
        return new JsonBytes(value.toBytes());
    }

    /**
     * Returns the JSON text without copying it. The caller must not modify the array.
     *
     * @throws ValueInPartsException if the value is stored in parts
     */
    public byte[] utf8() {
        if (isInParts()) {
            throw new ValueInPartsException(size());
        }
        return stored;
    }

    /** Returns the bytes that rows and log entries contain. The caller must not modify the array. */
    public byte[] stored() {
        return stored;
    }

    /** Returns whether this is a {@link LargeValue} reference. */
    public boolean isInParts() {
        return stored.length > 0 && stored[0] == LargeValue.MARK;
    }

    /** Returns the reference to the parts. Requires {@link #isInParts}. */
    public LargeValue parts() {
        if (!isInParts()) {
            throw new IllegalStateException("this is not a large value");
        }
        return LargeValue.ofBytes(stored);
    }

    /** Returns the size of the JSON text in bytes, whether inline or in parts. */
    public long size() {
        return isInParts() ? LargeValue.bytesOf(stored) : stored.length;
    }

    /** Returns the cost, in bytes, of writing a version with this value. Each part adds the cost of its own rows. */
    public long weight() {
        return isInParts() ? stored.length + LargeValue.WEIGHT_PER_PART * LargeValue.partsIn(stored) : stored.length;
    }

    /** Returns the SHA-256 of the stored bytes. The caller must not modify the array. */
    public byte[] sha256() {
        Hash known = hash;
        if (known == null) {
            known = new Hash(Sha256.of(stored));
            hash = known;
        }
        return known.bytes;
    }

    /** Returns the number of stored bytes. For a value in parts, this is the size of the reference. */
    public int length() {
        return stored.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonBytes json && Arrays.equals(stored, json.stored);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(stored);
    }

    @Override
    public String toString() {
        return isInParts() ? "(" + size() + " bytes in parts)" : new String(stored, StandardCharsets.UTF_8);
    }

    /** Holds the hash in a final field, so that it is safely published to other threads. */
    private static final class Hash {
        private final byte[] bytes;

        Hash(byte[] bytes) {
            this.bytes = bytes;
        }
    }
}
