package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.erasure.ErasureService;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.ErasureMapper;
import io.statehouse.proto.v1.CleanDisksRequest;
import io.statehouse.proto.v1.CleanDisksResponse;
import io.statehouse.proto.v1.EraseRequest;
import io.statehouse.proto.v1.EraseResponse;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ExportErasuresRequest;
import io.statehouse.proto.v1.ExportErasuresResponse;
import io.statehouse.proto.v1.FindLabelRequest;
import io.statehouse.proto.v1.FindLabelResponse;
import io.statehouse.proto.v1.FindTextRequest;
import io.statehouse.proto.v1.FindTextResponse;
import io.statehouse.proto.v1.ListErasuresRequest;
import io.statehouse.proto.v1.ListErasuresResponse;
import io.statehouse.proto.v1.PreviewErasureRequest;
import io.statehouse.proto.v1.PreviewErasureResponse;
import io.statehouse.statemachine.TxnId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Handles the RPCs of {@code ErasureService}. */
record ErasureEndpoint(Calls calls, LeaderCalls leader, ErasureService erasures)
        implements ErasureServiceGrpc.AsyncService {
    @Override
    public void erase(EraseRequest request, StreamObserver<EraseResponse> observer) {
        leader.respond(
                observer,
                ErasureServiceGrpc.getEraseMethod(),
                request,
                () -> erasures.erase(
                                Calls.caller(),
                                new ErasureService.Request(
                                        new TxnId(request.getTxnId()),
                                        ApiMapper.namespace(request.getNamespace()),
                                        ErasureMapper.targets(request.getTargetsList()),
                                        request.getNames(),
                                        request.getReason()))
                        .thenApply(started -> EraseResponse.newBuilder()
                                .setReceipt(ErasureMapper.receipt(started.receipt()))
                                .setMore(started.isPartial())
                                .build()));
    }

    @Override
    public void previewErasure(PreviewErasureRequest request, StreamObserver<PreviewErasureResponse> observer) {
        calls.respond(
                observer,
                () -> erasures.preview(
                                Calls.caller(),
                                ApiMapper.namespace(request.getNamespace()),
                                ErasureMapper.targets(request.getTargetsList()))
                        .thenApply(ErasureMapper::preview));
    }

    @Override
    public void listErasures(ListErasuresRequest request, StreamObserver<ListErasuresResponse> observer) {
        calls.respond(
                observer,
                () -> page(request)
                        .thenApply(page -> ListErasuresResponse.newBuilder()
                                .addAllReceipts(page.receipts().stream()
                                        .map(ErasureMapper::receipt)
                                        .toList())
                                .setNext(page.next())
                                .build()));
    }

    private CompletableFuture<ErasureService.Page> page(ListErasuresRequest request) {
        String namespace = ApiMapper.namespace(request.getNamespace());
        return request.getNumber() == 0
                ? erasures.list(Calls.caller(), namespace, ErasureMapper.number(request.getAfter()))
                : erasures.get(Calls.caller(), namespace, ErasureMapper.number(request.getNumber()))
                        .thenApply(one -> new ErasureService.Page(List.of(one), 0));
    }

    @Override
    public void exportErasures(ExportErasuresRequest request, StreamObserver<ExportErasuresResponse> observer) {
        calls.respond(
                observer,
                () -> erasures.export(Calls.caller(), ErasureMapper.number(request.getAfter()))
                        .thenApply(list -> ExportErasuresResponse.newBuilder()
                                .addAllErasures(list.stream()
                                        .map(ErasureMapper::exported)
                                        .toList())
                                .build()));
    }

    @Override
    public void cleanDisks(CleanDisksRequest request, StreamObserver<CleanDisksResponse> observer) {
        leader.respond(
                observer,
                ErasureServiceGrpc.getCleanDisksMethod(),
                request,
                () -> erasures.cleanNow(Calls.caller(), ApiMapper.namespace(request.getNamespace()))
                        .thenApply(done -> CleanDisksResponse.getDefaultInstance()));
    }

    @Override
    public void findText(FindTextRequest request, StreamObserver<FindTextResponse> observer) {
        calls.respond(
                observer,
                () -> erasures.find(
                                Calls.caller(),
                                ApiMapper.namespace(request.getNamespace()),
                                request.getText(),
                                ErasureMapper.position(request))
                        .thenApply(ErasureMapper::found));
    }

    @Override
    public void findLabel(FindLabelRequest request, StreamObserver<FindLabelResponse> observer) {
        calls.respond(
                observer,
                () -> erasures.findLabel(
                                Calls.caller(),
                                ApiMapper.namespace(request.getNamespace()),
                                request.getLabel(),
                                ErasureMapper.shared(request.getShared()),
                                request.getCursor())
                        .thenApply(ErasureMapper::sessions));
    }
}
