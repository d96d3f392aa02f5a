package io.statehouse.client;

/**
 * The quota of a namespace and its current usage.
 *
 * @param namespace the namespace
 * @param bytesMax the limit on the size of current keys and values, or 0 for none
 * @param agentsMax the limit on listed agents, or 0 for none
 * @param operationsPerSecondMax the limit on transaction operations per second, or 0 for none
 * @param bytes the bytes in use
 * @param agents the number of listed agents
 * @param isCounted whether usage has been fully counted; the quota is enforced only then
 */
public record NamespaceQuota(
        String namespace,
        long bytesMax,
        long agentsMax,
        long operationsPerSecondMax,
        long bytes,
        long agents,
        boolean isCounted) {}
