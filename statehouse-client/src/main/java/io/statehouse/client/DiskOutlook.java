package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * The size and growth of one node's store.
 *
 * @param storeBytes the size of the store's files, without the Raft log
 * @param freeBytes the free space on the data volume, or 0 for an in-memory node
 * @param growthBytesPerDay the estimated growth over the last week, or null until the node has observed a day
 * @param daysLeft the estimated days until only the reserve and the room for compaction are free, or null unless the
 *     store grows
 */
public record DiskOutlook(
        long storeBytes,
        long freeBytes,
        @Nullable Long growthBytesPerDay,
        @Nullable Long daysLeft) {
    static DiskOutlook of(io.statehouse.proto.v1.DiskOutlook wire) {
        return new DiskOutlook(
                wire.getStoreBytes(),
                wire.getFreeBytes(),
                wire.hasGrowthBytesPerDay() ? wire.getGrowthBytesPerDay() : null,
                wire.hasDaysLeft() ? wire.getDaysLeft() : null);
    }
}
