package io.statehouse.node.grpc.endpoint;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.PartsMapper;
import io.statehouse.node.grpc.mapping.ResultMapper;
import io.statehouse.node.service.LargeValueService;
import io.statehouse.proto.v1.CommitBulkRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.GetPartRequest;
import io.statehouse.proto.v1.GetPartResponse;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.PutPartResponse;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.StorePart;
import java.util.List;

/** Uploads and downloads the parts of large values, and commits bulk transactions. */
record LargeValueEndpoint(Calls calls, LeaderCalls leader, LargeValueService values, ApiMapper api)
        implements LargeValueServiceGrpc.AsyncService {
    @Override
    public void putPart(PutPartRequest request, StreamObserver<PutPartResponse> observer) {
        leader.respond(
                observer,
                LargeValueServiceGrpc.getPutPartMethod(),
                request,
                () -> values.put(Calls.caller(), part(request))
                        .thenApply(part -> PutPartResponse.newBuilder()
                                .setSha256(PartsMapper.bytes(part))
                                .build()));
    }

    private static StorePart part(PutPartRequest request) {
        return new StorePart(
                ApiMapper.namespace(request.getNamespace()),
                request.getContent().toByteArray(),
                request.getUpload(),
                request.getUploadParts(),
                Calls.caller().authority().account());
    }

    @Override
    public void getPart(GetPartRequest request, StreamObserver<GetPartResponse> observer) {
        calls.respond(
                observer,
                () -> values.get(
                                Calls.caller(),
                                ApiMapper.namespace(request.getNamespace()),
                                PartsMapper.part("sha256", request.getSha256()))
                        .thenApply(content -> GetPartResponse.newBuilder()
                                .setContent(UnsafeByteOperations.unsafeWrap(content))
                                .build()));
    }

    @Override
    public void commitBulk(CommitBulkRequest request, StreamObserver<CommitResponse> observer) {
        leader.respond(observer, LargeValueServiceGrpc.getCommitBulkMethod(), request, () -> {
            BulkCommit uploaded = new BulkCommit(
                    new TxnId(request.getTxnId()),
                    ApiMapper.namespace(request.getNamespace()),
                    request.getSha256List().stream()
                            .map(hash -> PartsMapper.part("sha256", hash))
                            .toList());
            return values.commit(
                            Calls.caller(), uploaded, contents -> api.transaction(uploaded.txnId(), parse(contents)))
                    .thenApply(ResultMapper::commit);
        });
    }

    private static Transaction parse(List<byte[]> parts) {
        try {
            return Transaction.parseFrom(ByteString.copyFrom(
                    parts.stream().map(UnsafeByteOperations::unsafeWrap).toList()));
        } catch (InvalidProtocolBufferException e) {
            throw Refusals.invalid("sha256", "the parts are not a serialized Transaction: " + e.getMessage());
        }
    }
}
