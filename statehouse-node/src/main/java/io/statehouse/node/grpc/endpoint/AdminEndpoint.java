package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.admin.BackupService;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.stream.BackupStream;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.proto.v1.AdminServiceGrpc;
import io.statehouse.proto.v1.BackupChunk;
import io.statehouse.proto.v1.BackupRequest;

/** Handles the backup RPC. */
record AdminEndpoint(BackupService backups, NodeLimits limits, FairExecutor threads)
        implements AdminServiceGrpc.AsyncService {
    @Override
    public void backup(BackupRequest request, StreamObserver<BackupChunk> observer) {
        try {
            CallContext caller = Calls.caller();
            var stream = (ServerCallStreamObserver<BackupChunk>) observer;
            new BackupStream(stream, limits, threads.of(caller.authority().account())).start(backups.begin(caller));
        } catch (RuntimeException e) {
            observer.onError(StatusMapper.toStatus(e));
        }
    }
}
