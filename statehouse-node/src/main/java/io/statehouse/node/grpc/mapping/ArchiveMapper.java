package io.statehouse.node.grpc.mapping;

import io.statehouse.node.admin.ArchiveService;
import io.statehouse.proto.v1.ArchiveBase;
import io.statehouse.proto.v1.ArchiveStatus;
import io.statehouse.proto.v1.ArchiveWindow;
import java.util.Objects;

/** Converts the status of the archive to its wire message. */
public final class ArchiveMapper {
    private ArchiveMapper() {}

    public static ArchiveStatus status(ArchiveService.Report report) {
        ArchiveStatus.Builder wire =
                ArchiveStatus.newBuilder().setNodeId(report.nodeId()).setClockMs(report.clockMillis());
        var status = report.status();
        if (status == null) {
            return wire.build();
        }
        for (var window : status.windows()) {
            wire.addWindows(ArchiveWindow.newBuilder()
                    .setFirstCommitTs(window.first().value())
                    .setFirstMs(window.firstMillis())
                    .setLastCommitTs(window.last().value())
                    .setLastMs(window.lastMillis()));
        }
        var base = status.lastBase();
        if (base != null) {
            wire.setLastBase(ArchiveBase.newBuilder()
                    .setCommitTs(base.at().value())
                    .setTakenMs(base.wallMillis())
                    .setBytes(base.bytes())
                    .setSentBytes(base.sentBytes()));
        }
        return wire.setLocation(status.location())
                .setEncrypted(status.isEncrypted())
                .setLagMs(status.lag().toMillis())
                .setGaps(status.gaps())
                .setBaseIntervalMs(report.baseInterval().toMillis())
                .setLastDrillMs(status.lastDrillMillis())
                .setFailedDrillMs(status.failedDrillMillis())
                .setVersioned(status.isVersioned())
                .setFailure(Objects.requireNonNullElse(status.failure(), ""))
                .build();
    }
}
