package io.statehouse.client;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's estimated disk use, returned by {@link AdminClient#diskUsage}.
 *
 * @param nodeId the responding node
 * @param shares the estimates, largest first
 * @param outlook the size and growth of the whole store, or null unless the caller operates all namespaces
 */
public record DiskUsage(
        String nodeId, List<Share> shares, @Nullable DiskOutlook outlook) {
    /** Creates an instance with a sorted, immutable copy of the shares. */
    public DiskUsage {
        shares = shares.stream()
                .sorted(Comparator.comparingLong(Share::estimatedBytes).reversed())
                .toList();
    }

    /**
     * One kind of data in a namespace.
     *
     * @param namespace the namespace, or empty for data that belongs to none
     * @param kind the kind, such as {@code keys} or {@code sessions}; later releases may add kinds
     * @param estimatedBytes the compressed size, with history and indexes
     */
    public record Share(String namespace, String kind, long estimatedBytes) {}
}
