package io.statehouse.node.grpc.mapping;

import io.statehouse.node.admin.DiskUsageService;
import io.statehouse.proto.v1.DiskOutlook;
import io.statehouse.proto.v1.DiskShare;
import io.statehouse.proto.v1.GetDiskUsageResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts reports of disk use to wire messages. */
public final class DiskMapper {
    private DiskMapper() {}

    public static GetDiskUsageResponse usage(
            String nodeId, DiskUsageService.Page page, DiskUsageService.@Nullable Outlook outlook) {
        var response = GetDiskUsageResponse.newBuilder()
                .setNodeId(nodeId)
                .setNextAfter(Objects.requireNonNullElse(page.next(), ""));
        page.bytes()
                .forEach((share, bytes) -> response.addShares(DiskShare.newBuilder()
                        .setNamespace(share.namespace())
                        .setKind(share.kind().wireName())
                        .setEstimatedBytes(bytes)));
        if (outlook != null) {
            response.setOutlook(outlook(outlook));
        }
        return response.build();
    }

    public static DiskOutlook outlook(DiskUsageService.Outlook outlook) {
        var wire = DiskOutlook.newBuilder().setStoreBytes(outlook.storeBytes()).setFreeBytes(outlook.freeBytes());
        if (outlook.growthBytesPerDay() != null) {
            wire.setGrowthBytesPerDay(outlook.growthBytesPerDay());
        }
        if (outlook.daysLeft() != null) {
            wire.setDaysLeft(outlook.daysLeft());
        }
        return wire.build();
    }
}
