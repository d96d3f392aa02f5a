package io.statehouse.statemachine;

/**
 * The limits on a namespace's use of shared resources. A limit of 0 means unlimited.
 *
 * @param bytesMax the size of its current keys and values; retention limits the size of its history
 * @param agentsMax the number of agents that it lists
 * @param operationsPerSecondMax the rate of operations, excluding transactions that only delete; each node counts the
 *     requests that it receives
 */
public record Quota(long bytesMax, long agentsMax, long operationsPerSecondMax) {
    public static final Quota NONE = new Quota(0, 0, 0);
}
