package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key and its version metadata.
 *
 * @param key the key
 * @param value the value, or null if the key was deleted or never written
 * @param version the key's version, which starts at 1 and counts puts and deletes; 0 if the key was never written or
 *     the entry is staged in an open {@link Transaction}
 * @param commitTs the commit that created this version, or 0 if the version is 0
 * @param committedAt the wall-clock time of that commit with millisecond precision, or the epoch if the version is 0
 * @param readTs the {@code commit_ts} of the snapshot that was read, which includes all commits up to it and none after
 *     it
 */
public record Entry(String key, @Nullable Json value, long version, long commitTs, Instant committedAt, long readTs) {
    /** {@return whether the key has a value} */
    public boolean exists() {
        return value != null;
    }

    /**
     * {@return the value, which must be present}
     *
     * @throws IllegalStateException if the key has no value
     */
    public Json require() {
        if (value == null) {
            throw new IllegalStateException("the key has no value");
        }
        return value;
    }
}
