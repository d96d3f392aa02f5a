package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.admin.VerifyService;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.HistoryMapper;
import io.statehouse.node.grpc.mapping.ProvenanceMapper;
import io.statehouse.node.grpc.mapping.ReadCost;
import io.statehouse.node.grpc.mapping.ValueForm;
import io.statehouse.node.grpc.stream.VerifyStream;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.DiffResponse;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.GetRetentionRequest;
import io.statehouse.proto.v1.GetRetentionResponse;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.ListVersionsRequest;
import io.statehouse.proto.v1.ListVersionsResponse;
import io.statehouse.proto.v1.PreviewIdleExpiryRequest;
import io.statehouse.proto.v1.PreviewIdleExpiryResponse;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.RevertResponse;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.proto.v1.SetRetentionResponse;
import io.statehouse.proto.v1.VerifyRequest;
import io.statehouse.proto.v1.VerifyResponse;

/** Handles the history RPCs: versions, diff, revert, explain, retention and verification. */
record HistoryEndpoint(
        Calls calls,
        LeaderCalls leader,
        Services.Past past,
        NodeLimits limits,
        FairExecutor threads,
        ValueStarts starts)
        implements HistoryServiceGrpc.AsyncService {
    @Override
    public void listVersions(ListVersionsRequest request, StreamObserver<ListVersionsResponse> observer) {
        calls.respond(observer, () -> {
            ValueForm form = ValueForm.of(request.getOptions().getFormat(), starts);
            return past.versions()
                    .list(Calls.caller(), HistoryMapper.versions(request))
                    .thenApply(versions -> HistoryMapper.versions(request, form, versions, limits.responseBytesMax()));
        });
    }

    @Override
    public void diff(DiffRequest request, StreamObserver<DiffResponse> observer) {
        calls.respond(
                observer,
                () -> past.diffs()
                        .diff(Calls.caller(), HistoryMapper.diff(request))
                        .thenApply(HistoryMapper::differences));
    }

    @Override
    public void revert(RevertRequest request, StreamObserver<RevertResponse> observer) {
        leader.respond(
                observer,
                HistoryServiceGrpc.getRevertMethod(),
                request,
                () -> past.reverts()
                        .revert(Calls.caller(), HistoryMapper.revert(request))
                        .thenApply(HistoryMapper::reverted));
    }

    @Override
    public void explain(ExplainRequest request, StreamObserver<ExplainResponse> observer) {
        calls.respond(observer, () -> {
            // A transaction's reads and writes are not paged, so the caller cannot request fewer.
            ValueForm form = ValueForm.of(request.getOptions().getFormat(), starts.atMost(ReadCost.PARTS_MAX));
            return past.provenance()
                    .explain(Calls.caller(), ProvenanceMapper.query(request))
                    .thenApply(explanation -> ProvenanceMapper.response(form, explanation));
        });
    }

    @Override
    public void getRetention(GetRetentionRequest request, StreamObserver<GetRetentionResponse> observer) {
        calls.respond(
                observer,
                () -> past.namespaces()
                        .retention(
                                Calls.caller(),
                                ApiMapper.namespace(request.getNamespace()),
                                ApiMapper.freshness(request.getOptions()))
                        .thenApply(HistoryMapper::retention));
    }

    @Override
    public void previewIdleExpiry(
            PreviewIdleExpiryRequest request, StreamObserver<PreviewIdleExpiryResponse> observer) {
        calls.respond(
                observer,
                () -> past.namespaces()
                        .previewIdle(Calls.caller(), ApiMapper.namespace(request.getNamespace()), request.getIdleMs())
                        .thenApply(count -> PreviewIdleExpiryResponse.newBuilder()
                                .setConversations(count.conversations())
                                .setPartial(count.isPartial())
                                .build()));
    }

    @Override
    public void setRetention(SetRetentionRequest request, StreamObserver<SetRetentionResponse> observer) {
        leader.respond(
                observer,
                HistoryServiceGrpc.getSetRetentionMethod(),
                request,
                () -> past.namespaces()
                        .set(Calls.caller(), HistoryMapper.command(request))
                        .thenApply(done -> SetRetentionResponse.getDefaultInstance()));
    }

    @Override
    public void verify(VerifyRequest request, StreamObserver<VerifyResponse> observer) {
        var stream = (ServerCallStreamObserver<VerifyResponse>) observer;
        try {
            CallContext caller = Calls.caller();
            VerifyService.Run verifier = past.verify().begin(caller, HistoryMapper.start(request));
            new VerifyStream(
                            stream,
                            verifier,
                            limits.watchStallMax(),
                            threads.of(caller.authority().account()))
                    .start();
        } catch (RuntimeException e) {
            observer.onError(StatusMapper.toStatus(e));
        }
    }
}
