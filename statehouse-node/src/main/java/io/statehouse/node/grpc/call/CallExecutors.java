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
    /** They say what is wrong with a cluster, or with this node. */
    private static final Set<String> DIAGNOSES =
            Set.of(ClusterServiceGrpc.SERVICE_NAME, MemberServiceGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME);

    @Override
    public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
        return threads(call.getMethodDescriptor(), account(call, headers));
    }

    /** Those that work for the calls of a method. */
    Executor threads(MethodDescriptor<?, ?> method, String account) {
        return isAdmin(method) ? threads.urgent(account) : threads.of(account);
    }

    /** Whom a call will be charged to. Nothing is refused here. */
    public String account(ServerCall<?, ?> call, Metadata headers) {
        try {
            return policy.account(arrival(call, headers, Trace.NONE));
        } catch (RuntimeException e) {
            // The state cannot be asked, which the caller hears when the call is admitted.
            return FairShareLimiter.host(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        }
    }

    /** Whether a call must be taken when all others are refused: those of admins, and those that say what is wrong. */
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
                trace);
    }

    /** The origin of a call; for a forwarded one, the origin that the forwarding node names. With tokens, the header is ignored. */
    private String origin(ServerCall<?, ?> call, Metadata headers) {
        String forwarded = headers.get(Calls.ORIGIN);
        return forwarded != null && policy.equals(AccessPolicy.OPEN)
                ? forwarded
                : String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }
}
