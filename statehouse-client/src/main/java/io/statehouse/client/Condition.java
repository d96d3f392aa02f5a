package io.statehouse.client;

/**
 * A precondition on a key, evaluated atomically at commit time. If it fails, none of the transaction is applied.
 *
 * @param key the key to check
 * @param kind the type of check
 * @param number the version or {@code commit_ts} to compare with, or 0 if the check needs none
 */
public record Condition(StateKey key, Kind kind, long number) {
    /** The type of check. */
    public enum Kind {
        /** The key's latest version, counting deletes, equals the number; 0 means never written. */
        VERSION_EQUALS,
        /** The key has a value. */
        EXISTS,
        /** The key has no value: it was deleted or never written. */
        ABSENT,
        /** The key has not been modified after the {@code commit_ts} given by the number. */
        UNCHANGED_SINCE
    }

    /**
     * {@return a condition that the key is at the given version}
     *
     * @param key the key to check
     * @param version the expected latest version, counting deletes, or 0 if the key must never have been written
     */
    public static Condition versionEquals(StateKey key, long version) {
        return new Condition(key, Kind.VERSION_EQUALS, version);
    }

    /**
     * {@return a condition that the key has a value}
     *
     * @param key the key to check
     */
    public static Condition exists(StateKey key) {
        return new Condition(key, Kind.EXISTS, 0);
    }

    /**
     * {@return a condition that the key has no value, because it was deleted or never written}
     *
     * @param key the key to check
     */
    public static Condition absent(StateKey key) {
        return new Condition(key, Kind.ABSENT, 0);
    }

    /**
     * {@return a condition that the key has not been modified after the given commit}
     *
     * @param key the key to check
     * @param commitTs the last commit that may have modified the key
     */
    public static Condition unchangedSince(StateKey key, long commitTs) {
        return new Condition(key, Kind.UNCHANGED_SINCE, commitTs);
    }
}
