package io.statehouse.client;

/**
 * The options for listing the versions of a key. Start with {@link #of}.
 *
 * @param key the key
 * @param hasValues whether to include the values
 * @param pageSize the versions per page, from 1 to 1,000, or 0 for the client's default
 * @param read the consistency level and the point in history
 */
public record VersionQuery(StateKey key, boolean hasValues, int pageSize, Read read) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code pageSize} is out of range
     */
    public VersionQuery {
        if (pageSize < 0 || pageSize > Range.PAGE_SIZE_MAX) {
            throw new IllegalArgumentException("pageSize is " + pageSize + "; it must be 0 to " + Range.PAGE_SIZE_MAX);
        }
    }

    /**
     * {@return a query for all versions of a key, with their values}
     *
     * @param key the key
     */
    public static VersionQuery of(StateKey key) {
        return new VersionQuery(key, true, 0, Read.linearizable());
    }

    /** {@return a copy that omits the values} */
    public VersionQuery withoutValues() {
        return new VersionQuery(key, false, pageSize, read);
    }

    /**
     * {@return a copy with the given page size}
     *
     * @param versions the versions per page, from 1 to 1,000, or 0 for the client's default
     * @throws IllegalArgumentException if the size is out of range
     */
    public VersionQuery pageSize(int versions) {
        return new VersionQuery(key, hasValues, versions, read);
    }

    /**
     * {@return a copy with the given read options}
     *
     * @param how the consistency level and the point in history
     */
    public VersionQuery read(Read how) {
        return new VersionQuery(key, hasValues, pageSize, how);
    }
}
