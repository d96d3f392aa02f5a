package io.statehouse.client;

import io.statehouse.proto.v1.AdminServiceGrpc;
import io.statehouse.proto.v1.BackupChunk;
import io.statehouse.proto.v1.BackupRequest;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.GetClusterStatusRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** Streams a backup of one node's state into a directory. */
final class BackupCall {
    /** Chunks requested in advance, so that the node can send while the client writes. */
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
            // The node reads its whole state before the first chunk, so this wait grows with the size of the state.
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

    /** Checks that the node is alive by requesting its status; throws if it does not respond. */
    private void requireResponse() {
        var _ = caller.await(caller.call(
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
