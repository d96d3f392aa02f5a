package io.statehouse.node.grpc.forward;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.service.StateService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Forwards a call unchanged to the leader and returns the leader's response. */
public record LeaderCalls(Calls calls, StateService state, LeaderForwarding leader) {
    /**
     * Runs the call here, or on the leader if this node is not the leader. A request that was sent is never retried.
     */
    public <Q extends Message, R> CompletableFuture<R> forward(
            MethodDescriptor<Q, R> method, Q request, Supplier<CompletableFuture<R>> here) {
        CallContext caller = Calls.caller();
        return state.onLeader(caller, here.get(), peer -> leader.call(peer, method, request, caller));
    }

    /** Responds to an idempotent request, retrying until there is a response. */
    public <Q extends Message, R extends Message> void respond(
            StreamObserver<R> observer, MethodDescriptor<Q, R> method, Q request, Supplier<CompletableFuture<R>> here) {
        CallContext caller = Calls.caller();
        Context context = Context.current();
        calls.respond(
                observer,
                () -> state.repeatedOnLeader(
                        caller, () -> in(context, here), peer -> leader.call(peer, method, request, caller)));
    }

    /** Runs an attempt in the call's context, because retries run on other threads. */
    private static <R> CompletableFuture<R> in(Context context, Supplier<CompletableFuture<R>> here) {
        Context before = context.attach();
        try {
            return here.get();
        } finally {
            context.detach(before);
        }
    }
}
