package io.statehouse.node.grpc.stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.admin.BackupService;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.proto.v1.BackupBegin;
import io.statehouse.proto.v1.BackupChunk;
import io.statehouse.proto.v1.BackupFile;
import io.statehouse.proto.v1.BackupManifest;
import io.statehouse.proto.v1.BackupPiece;
import io.statehouse.raft.StateCopy;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.util.HexFormat;
import java.util.concurrent.Executor;

/** Streams a backup, holding one piece in memory at a time. */
public final class BackupStream extends HoldingStream<BackupService.Backup, BackupChunk> {
    private static final int PIECE_BYTES_MAX = 1 << 20;

    private final NodeLimits limits;
    private boolean hasBegun;

    public BackupStream(ServerCallStreamObserver<BackupChunk> observer, NodeLimits limits, Executor executor) {
        super(observer, limits.watchStallMax(), "the backup is incomplete", executor);
        this.limits = limits;
    }

    @Override
    void step(BackupService.Backup from) throws IOException {
        if (!hasBegun) {
            hasBegun = true;
            send(BackupChunk.newBuilder()
                    .setBegin(BackupBegin.newBuilder().setBytes(from.copy().bytes()))
                    .build());
            return;
        }
        StateCopy.Piece piece = from.copy().next(Math.clamp(limits.responseBytesMax() / 2, 1, PIECE_BYTES_MAX));
        if (piece != null) {
            send(BackupChunk.newBuilder().setPiece(piece(piece)).build());
            return;
        }
        // Exempt from the response limit, which 80,000 files exceed: like a single value, the manifest cannot be split.
        finish(from, BackupChunk.newBuilder().setEnd(manifest(from)).build());
    }

    @Override
    void release(BackupService.Backup from) {
        from.close();
    }

    private static BackupPiece piece(StateCopy.Piece piece) {
        return BackupPiece.newBuilder()
                .setFile(piece.file())
                .setData(UnsafeByteOperations.unsafeWrap(piece.bytes()))
                .build();
    }

    private static BackupManifest manifest(BackupService.Backup from) {
        Applied holds = from.copy().holds();
        BackupManifest.Builder manifest = BackupManifest.newBuilder()
                .setFormat(1)
                .setClusterId(from.cluster().clusterId())
                .setNodeId(from.cluster().self().id())
                .setCommitTs(holds.commitTs().value())
                .setWallTimeMs(holds.wallMillis())
                .setChainHash(ByteString.copyFrom(holds.chainHash()))
                .setDigest(ByteString.copyFrom(holds.digest().toBytes()));
        for (StateCopy.FileSum file : from.copy().files()) {
            manifest.addFiles(BackupFile.newBuilder()
                    .setName(file.name())
                    .setBytes(file.bytes())
                    .setSha256(ByteString.copyFrom(HexFormat.of().parseHex(file.sha256()))));
        }
        return manifest.build();
    }
}
