package io.statehouse.node.grpc.endpoint;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.agent.AgentEngine;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.json.JsonNode;
import java.util.concurrent.CompletableFuture;

/** Dispatches RPCs to agent-layer methods by name. */
record AgentEndpoint(Calls calls, AgentEngine engine, JsonGuard guard, WaiterThreads waiters)
        implements AgentServiceGrpc.AsyncService {
    /** Queries never commit, so they share one id instead of generating a random one. */
    private static final TxnId OF_QUERIES = new TxnId("query");

    @Override
    public void query(AgentRequest request, StreamObserver<AgentResponse> observer) {
        respond(request, observer, false);
    }

    @Override
    public void execute(AgentRequest request, StreamObserver<AgentResponse> observer) {
        respond(request, observer, true);
    }

    /** Runs an Execute request that arrived on a stream. */
    CompletableFuture<AgentResponse> executeStreamed(CallContext caller, AgentRequest request) {
        return begin(caller, request, true).thenApply(AgentEndpoint::response);
    }

    private void respond(AgentRequest request, StreamObserver<AgentResponse> observer, boolean mayWrite) {
        CallContext caller = Calls.caller();
        calls.respond(observer, () -> begin(caller, request, mayWrite), AgentEndpoint::response);
    }

    private CompletableFuture<MethodResult> begin(CallContext caller, AgentRequest request, boolean mayWrite) {
        JsonNode params = request.getParams().isEmpty()
                ? new JsonNode.JsonNull()
                : guard.parse("params", request.getParams().toByteArray());
        var call = new AgentEngine.Call(
                ApiMapper.timeline(request.getTimeline()),
                ApiMapper.namespace(request.getNamespace()),
                request.getMethod(),
                id(request, mayWrite),
                params,
                calls.responseBytesMax());
        var result = engine.begin(
                caller, call, mayWrite, waiters.of(caller.authority().account()));
        // A caller that chose no id needs the generated one to ask for the outcome.
        return mayWrite && request.getTxnId().isEmpty()
                ? result.exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(Refusals.withTransactionId(call.txnId(), Failures.of(failure))))
                : result;
    }

    private TxnId id(AgentRequest request, boolean mayWrite) {
        if (!request.getTxnId().isEmpty()) {
            return new TxnId(request.getTxnId());
        }
        return mayWrite ? engine.newTxnId() : OF_QUERIES;
    }

    private static AgentResponse response(MethodResult result) {
        return AgentResponse.newBuilder()
                .setResult(UnsafeByteOperations.unsafeWrap(result.text().utf8()))
                .build();
    }
}
