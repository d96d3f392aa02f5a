package io.statehouse.node.grpc.endpoint;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.forward.HomeForwarding;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.ResultMapper;
import io.statehouse.node.grpc.mapping.StateReads;
import io.statehouse.node.grpc.stream.ReplayStream;
import io.statehouse.proto.v1.AbortRequest;
import io.statehouse.proto.v1.AbortResponse;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.BeginTransactionResponse;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.DeleteRequest;
import io.statehouse.proto.v1.DeleteResponse;
import io.statehouse.proto.v1.GetStateAtVersionRequest;
import io.statehouse.proto.v1.GetStateAtVersionResponse;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.GetStatesResponse;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.GetTransactionResponse;
import io.statehouse.proto.v1.HealthRequest;
import io.statehouse.proto.v1.HealthResponse;
import io.statehouse.proto.v1.ListAgentsRequest;
import io.statehouse.proto.v1.ListAgentsResponse;
import io.statehouse.proto.v1.ListKeysRequest;
import io.statehouse.proto.v1.ListKeysResponse;
import io.statehouse.proto.v1.ListNamespacesRequest;
import io.statehouse.proto.v1.ListNamespacesResponse;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.ReplayRequest;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.ResolveTransactionResponse;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.VersionRequest;
import io.statehouse.proto.v1.VersionResponse;
import io.statehouse.proto.v1.WriteRequest;
import io.statehouse.proto.v1.WriteResponse;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Handles StatehouseService: the RPCs of the published contract and their native extensions. */
record StateEndpoint(
        Calls calls, Services services, StateReads reads, ApiMapper api, HomeForwarding homes, VersionResponse version)
        implements StatehouseServiceGrpc.AsyncService {
    private static final String SERVING = "ok";

    @Override
    public void health(HealthRequest request, StreamObserver<HealthResponse> observer) {
        calls.respondNow(observer, () -> {
            services.health().requireReady();
            return HealthResponse.newBuilder().setStatus(SERVING).build();
        });
    }

    @Override
    public void version(VersionRequest request, StreamObserver<VersionResponse> observer) {
        calls.respondNow(observer, () -> version);
    }

    @Override
    public void beginTransaction(BeginTransactionRequest request, StreamObserver<BeginTransactionResponse> observer) {
        calls.respondNow(
                observer,
                () -> BeginTransactionResponse.newBuilder()
                        .setTxnId(services.transactions()
                                .begin(
                                        Calls.caller(),
                                        ApiMapper.timeout(request),
                                        ApiMapper.origin(request.getOrigin()))
                                .value())
                        .build());
    }

    @Override
    public void write(WriteRequest request, StreamObserver<WriteResponse> observer) {
        var call = staged(StatehouseServiceGrpc.getWriteMethod(), request, request.getTxnId());
        atHome(observer, call, (caller, txnId) -> {
            var key = ApiMapper.key(
                    request.getTimeline(), request.getNamespace(), request.getAgentId(), request.getKey());
            services.transactions().write(caller, txnId, key, api.value(request));
            return CompletableFuture.completedFuture(WriteResponse.getDefaultInstance());
        });
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
        var call = staged(StatehouseServiceGrpc.getDeleteMethod(), request, request.getTxnId());
        atHome(observer, call, (caller, txnId) -> {
            var key = ApiMapper.key(
                    request.getTimeline(), request.getNamespace(), request.getAgentId(), request.getKey());
            services.transactions().delete(caller, txnId, key);
            return CompletableFuture.completedFuture(DeleteResponse.getDefaultInstance());
        });
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> observer) {
        if (request.hasTransaction()) {
            calls.respond(observer, () -> commit(api.transaction(request)), ResultMapper::commit);
            return;
        }
        var call = staged(StatehouseServiceGrpc.getCommitMethod(), request, request.getTxnId());
        calls.respond(observer, () -> {
            CallContext caller = Calls.caller();
            return homes.commitAtHome(
                    caller,
                    call,
                    () -> services.transactions()
                            .commit(caller, new TxnId(request.getTxnId()))
                            .thenApply(ResultMapper::commit));
        });
    }

    private CompletableFuture<Reply.Committed> commit(CommitTransaction transaction) {
        return calls.isQuiet()
                ? services.state().commitInline(Calls.caller(), transaction)
                : services.state().commit(Calls.caller(), transaction);
    }

    @Override
    public void abort(AbortRequest request, StreamObserver<AbortResponse> observer) {
        var call = staged(StatehouseServiceGrpc.getAbortMethod(), request, request.getTxnId());
        // Abort always succeeds: a transaction that cannot be reached expires by itself.
        calls.respond(
                observer,
                () -> homes.atHome(Calls.caller(), call, () -> {
                            services.transactions().abort(Calls.caller(), new TxnId(request.getTxnId()));
                            return CompletableFuture.completedFuture(AbortResponse.getDefaultInstance());
                        })
                        .exceptionally(failure -> AbortResponse.getDefaultInstance()));
    }

    @Override
    public void getState(GetStateRequest request, StreamObserver<GetStateResponse> observer) {
        var call = staged(
                StatehouseServiceGrpc.getGetStateMethod(),
                request,
                request.getOptions().getTxnId());
        forwardToHome(observer, call, (caller, txnId) -> reads.get(caller, request));
    }

    @Override
    public void getStateAtVersion(
            GetStateAtVersionRequest request, StreamObserver<GetStateAtVersionResponse> observer) {
        calls.respond(observer, () -> reads.getAtVersion(Calls.caller(), request));
    }

    @Override
    public void listKeys(ListKeysRequest request, StreamObserver<ListKeysResponse> observer) {
        var call = staged(
                StatehouseServiceGrpc.getListKeysMethod(),
                request,
                request.getOptions().getTxnId());
        forwardToHome(observer, call, (caller, txnId) -> reads.listKeys(caller, request));
    }

    @Override
    public void scanPrefix(ScanPrefixRequest request, StreamObserver<ScanPrefixResponse> observer) {
        var call = staged(
                StatehouseServiceGrpc.getScanPrefixMethod(),
                request,
                request.getOptions().getTxnId());
        forwardToHome(observer, call, (caller, txnId) -> reads.scan(caller, request));
    }

    @Override
    public void getStates(GetStatesRequest request, StreamObserver<GetStatesResponse> observer) {
        var call = staged(
                StatehouseServiceGrpc.getGetStatesMethod(),
                request,
                request.getOptions().getTxnId());
        forwardToHome(observer, call, (caller, txnId) -> reads.getAll(caller, request));
    }

    @Override
    public void replay(ReplayRequest request, StreamObserver<ReplayEvent> observer) {
        var stream = (ServerCallStreamObserver<ReplayEvent>) observer;
        try {
            var opened = services.history().open(Calls.caller(), ApiMapper.history(request));
            new ReplayStream(stream, reads.events(request), calls.feeds()).start(opened);
        } catch (RuntimeException e) {
            observer.onError(StatusMapper.toStatus(e));
        }
    }

    @Override
    public void getTransaction(GetTransactionRequest request, StreamObserver<GetTransactionResponse> observer) {
        var call = staged(StatehouseServiceGrpc.getGetTransactionMethod(), request, request.getTxnId());
        forwardToHome(
                observer,
                call,
                (caller, txnId) -> services.transactions().fate(caller, txnId).thenApply(ResultMapper::fate));
    }

    @Override
    public void resolveTransaction(
            ResolveTransactionRequest request, StreamObserver<ResolveTransactionResponse> observer) {
        calls.respond(
                observer,
                () -> services.state()
                        .resolve(Calls.caller(), new TxnId(request.getTxnId()))
                        .thenApply(ResultMapper::resolved));
    }

    @Override
    public void listAgents(ListAgentsRequest request, StreamObserver<ListAgentsResponse> observer) {
        calls.respond(observer, () -> reads.listAgents(Calls.caller(), request));
    }

    @Override
    public void listNamespaces(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> observer) {
        calls.respond(observer, () -> reads.listNamespaces(Calls.caller(), request));
    }

    private static <Q extends Message, R> HomeForwarding.Staged<Q, R> staged(
            MethodDescriptor<Q, R> method, Q request, String txnId) {
        return new HomeForwarding.Staged<>(method, request, txnId);
    }

    private <Q extends Message, R extends Message> void atHome(
            StreamObserver<R> observer,
            HomeForwarding.Staged<Q, R> call,
            BiFunction<CallContext, TxnId, CompletableFuture<R>> here) {
        calls.respond(observer, () -> {
            CallContext caller = Calls.caller();
            return homes.atHome(caller, call, () -> here.apply(caller, new TxnId(call.txnId())));
        });
    }

    private <Q extends Message, R extends Message> void forwardToHome(
            StreamObserver<R> observer,
            HomeForwarding.Staged<Q, R> call,
            BiFunction<CallContext, TxnId, CompletableFuture<R>> here) {
        calls.respond(observer, () -> {
            CallContext caller = Calls.caller();
            return homes.forwardToHome(caller, call, () -> here.apply(caller, new TxnId(call.txnId())));
        });
    }
}
