package io.statehouse.node.grpc.call;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.health.v1.HealthGrpc;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.security.ProtoAccessRules;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.MemberServiceGrpc;
import io.statehouse.statemachine.Role;
import java.util.Set;
import java.util.concurrent.Executor;

/** Chooses the threads of a call from its headers. */
public record CallExecutors(AccessPolicy policy, FairExecutor threads) implements ServerCallExecutorSupplier {
    /** Services used to diagnose the cluster or this node. */
    private static final Set<String> DIAGNOSES =
            Set.of(ClusterServiceGrpc.SERVICE_NAME, MemberServiceGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME);

    @Override
    public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
        return threads(call.getMethodDescriptor(), account(call, headers));
    }

    /** Returns the executor for an account's calls of a method. */
    Executor threads(MethodDescriptor<?, ?> method, String account) {
        return isAdmin(method) ? threads.urgent(account) : threads.of(account);
    }

    /** Returns the account that a call will be charged to. Never rejects the call. */
    public String account(ServerCall<?, ?> call, Metadata headers) {
        try {
            return policy.account(arrival(call, headers, Trace.NONE));
        } catch (RuntimeException e) {
            // The state is unreadable. The caller gets that error when the call is admitted.
            return FairShareLimiter.host(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        }
    }

    /** Returns whether a call must be accepted even when all others are rejected: admin and diagnostic calls. */
    static boolean isAdmin(MethodDescriptor<?, ?> method) {
        if (DIAGNOSES.contains(String.valueOf(method.getServiceName()))) {
            return true;
        }
        Role role = ProtoAccessRules.of(method.getFullMethodName()).role();
        return role == null || role.includes(Role.OPERATOR);
    }

    AccessPolicy.Arrival arrival(ServerCall<?, ?> call, Metadata headers, Trace trace) {
        return new AccessPolicy.Arrival(
                call.getMethodDescriptor().getFullMethodName(),
                headers.get(Calls.AUTHORIZATION),
                origin(call, headers),
                trace,
                headers.containsKey(Calls.FORWARDING_KEY));
    }

    /**
     * Returns the caller's address, or for a forwarded call the address that the forwarding node reports. The header is
     * ignored when tokens are required.
     */
    private String origin(ServerCall<?, ?> call, Metadata headers) {
        String forwarded = headers.get(Calls.ORIGIN);
        return forwarded != null && policy.equals(AccessPolicy.OPEN)
                ? forwarded
                : String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }
}
