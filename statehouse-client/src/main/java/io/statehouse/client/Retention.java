package io.statehouse.client;

/**
 * The retention settings of a namespace and the extent of its readable history.
 *
 * @param namespace the namespace
 * @param policy the retention policy
 * @param floorTs the oldest commit as of which the namespace can be read, or 0 if all history is readable
 * @param readTs the last commit that the responding node had applied
 * @param suspended whether a restore has suspended the policies of all namespaces, until {@link AdminClient#resumeDeletion}
 */
public record Retention(String namespace, RetentionPolicy policy, long floorTs, long readTs, boolean suspended) {
    /**
     * Creates settings that are not suspended.
     *
     * @param namespace the namespace
     * @param policy the retention policy
     * @param floorTs the oldest commit as of which the namespace can be read
     * @param readTs the last commit that the responding node had applied
     */
    public Retention(String namespace, RetentionPolicy policy, long floorTs, long readTs) {
        this(namespace, policy, floorTs, readTs, false);
    }
}
