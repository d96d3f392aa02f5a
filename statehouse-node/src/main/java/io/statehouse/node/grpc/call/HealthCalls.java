package io.statehouse.node.grpc.call;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.limit.NodeLimiters;

/** Limits grpc.health.v1 calls, which need no token and are therefore charged to the caller's host. */
public record HealthCalls(NodeLimiters shares, PendingRequests awaited) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        boolean isWatch = call.getMethodDescriptor().getType() == MethodType.SERVER_STREAMING;
        String host = FairShareLimiter.host(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        ServedCall<Q, R> served = new ServedCall<>(call, Trace.NONE, new ServedCall.Count() {});
        served.charge(
                new ServedCall.Charge(host, isWatch ? shares.healthWatches() : shares.adminCalls(), true, awaited));
        return served.listening(next.startCall(served, headers));
    }
}
