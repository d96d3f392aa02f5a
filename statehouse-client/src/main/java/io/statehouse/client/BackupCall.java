package io.statehouse.client;

import io.statehouse.proto.v1.AdminServiceGrpc;
import io.statehouse.proto.v1.BackupChunk;
import io.statehouse.proto.v1.BackupRequest;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.GetClusterStatusRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** One backup of one node's state. */
final class BackupCall {
    /** So that the node sends while this side writes. */
    private static final int AHEAD = 4;

    private final CallSender caller;
    private final NodeAddress endpoint;

    BackupCall(CallSender caller, NodeAddress endpoint) {
        this.caller = caller;
        this.endpoint = endpoint;
    }

    Backup run(Path directory, BiConsumer<Long, Long> progress) throws IOException {
        try (var stream = new NodeStream<>(caller, endpoint, AdminServiceGrpc.getBackupMethod(), AHEAD);
                var staging = BackupStaging.nextTo(directory)) {
            stream.start(BackupRequest.getDefaultInstance());
            // The node reads all of its state first, which takes as long as it has bytes.
            long announced = begin(stream.take(this::requireResponse), staging);
            while (true) {
                BackupChunk chunk = stream.take();
                switch (chunk.getPartCase()) {
                    case PIECE ->
                        staging.write(
                                chunk.getPiece().getFile(), chunk.getPiece().getData());
                    case END -> {
                        return staging.finish(chunk.getEnd());
                    }
                    case BEGIN, PART_NOT_SET -> throw unexpected();
                }
                progress.accept(staging.bytes(), announced);
            }
        }
    }

    /** Throws unless the node answers another call. */
    private void requireResponse() {
        var unused = caller.await(caller.call(
                ClusterServiceGrpc.getGetClusterStatusMethod(),
                GetClusterStatusRequest.getDefaultInstance(),
                endpoint));
    }

    private long begin(BackupChunk first, BackupStaging staging) throws IOException {
        if (!first.hasBegin()) {
            throw unexpected();
        }
        staging.begin(first.getBegin().getBytes());
        return first.getBegin().getBytes();
    }

    private BackupFailedException unexpected() {
        return new BackupFailedException(endpoint + " sent something that is not part of a backup");
    }
}
