package io.statehouse.statemachine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A JSON value as the UTF-8 text it was written with, kept and returned byte for byte; or what stands for a {@link LargeValue}. */
public final class JsonBytes {
    private final byte[] stored;

    /** Computed at the first request: fingerprint, commitment and digest all need it, and a value may be large. */
    private @Nullable Hash hash;

    private JsonBytes(byte[] stored) {
        this.stored = stored;
    }

    /** Wraps text that is known to be one JSON value, or what {@link #stored} gave; the array is not copied and must not change. */
    public static JsonBytes ofTrusted(byte[] stored) {
        return new JsonBytes(stored);
    }

    /** Stands for a value whose text is elsewhere. */
    public static JsonBytes of(LargeValue value) {
        return new JsonBytes(value.toBytes());
    }

    /**
     * The text itself, not a copy. Do not change it.
     *
     * @throws ValueInPartsException when it is not here
     */
    public byte[] utf8() {
        if (isInParts()) {
            throw new ValueInPartsException(size());
        }
        return stored;
    }

    /** What rows and log entries have of it. Do not change it. */
    public byte[] stored() {
        return stored;
    }

    /** Whether it is a {@link LargeValue}. */
    public boolean isInParts() {
        return stored.length > 0 && stored[0] == LargeValue.MARK;
    }

    /** Where its text is; only of one that {@link #isInParts}. */
    public LargeValue parts() {
        if (!isInParts()) {
            throw new IllegalStateException("this is not a large value");
        }
        return LargeValue.ofBytes(stored);
    }

    /** How many bytes the text has, wherever it is. */
    public long size() {
        return isInParts() ? LargeValue.bytesOf(stored) : stored.length;
    }

    /** What it costs to write a version with it, counted in bytes: each part has rows of its own. */
    public long weight() {
        return isInParts() ? stored.length + LargeValue.WEIGHT_PER_PART * LargeValue.partsIn(stored) : stored.length;
    }

    /** SHA-256 of what is stored. Do not change it. */
    public byte[] sha256() {
        Hash known = hash;
        if (known == null) {
            known = new Hash(Sha256.of(stored));
            hash = known;
        }
        return known.bytes;
    }

    /** How many bytes are stored of it. */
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

    /** Final, so that a thread that sees the object sees the bytes. */
    private static final class Hash {
        private final byte[] bytes;

        Hash(byte[] bytes) {
            this.bytes = bytes;
        }
    }
}
