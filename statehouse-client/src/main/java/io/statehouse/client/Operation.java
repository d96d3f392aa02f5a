package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A put or delete in a committed transaction.
 *
 * @param key the key
 * @param value the value written, or null if the key was deleted or the operation has been erased
 * @param version the version that the operation created
 * @param erased whether retention or an erasure has removed the value
 * @param expiresAt the time at which the value expires, or null if it does not
 * @param isExpiry whether this is a delete caused by the value's expiry
 */
public record Operation(
        StateKey key,
        @Nullable Json value,
        long version,
        boolean erased,
        @Nullable Instant expiresAt,
        boolean isExpiry) {
    /**
     * Creates an operation that is not erased and has no expiry.
     *
     * @param key the key
     * @param value the value written, or null if the key was deleted or the operation has been erased
     * @param version the version that the operation created
     */
    public Operation(StateKey key, @Nullable Json value, long version) {
        this(key, value, version, false, null, false);
    }

    /** {@return whether the operation deleted the key} This is false for an erased operation. */
    public boolean isDelete() {
        return value == null && !erased;
    }
}
