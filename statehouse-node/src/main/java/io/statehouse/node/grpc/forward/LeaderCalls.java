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

/** Forwards a call to the leader as it was received, and returns the leader's answer. */
public record LeaderCalls(Calls calls, StateService state, LeaderForwarding leader) {
    /** The answer of this node, or of the leader when this node does not lead. What was sent is not sent again. */
    public <Q extends Message, R> CompletableFuture<R> forward(
            MethodDescriptor<Q, R> method, Q request, Supplier<CompletableFuture<R>> here) {
        CallContext caller = Calls.caller();
        return state.onLeader(caller, here.get(), peer -> leader.call(peer, method, request, caller));
    }

    /** Answers a request that has one effect however often it is sent: it is repeated until there is an answer. */
    public <Q extends Message, R extends Message> void respond(
            StreamObserver<R> observer, MethodDescriptor<Q, R> method, Q request, Supplier<CompletableFuture<R>> here) {
        CallContext caller = Calls.caller();
        Context context = Context.current();
        calls.respond(
                observer,
                () -> state.repeatedOnLeader(
                        caller, () -> in(context, here), peer -> leader.call(peer, method, request, caller)));
    }

    /** A later try is made by another thread, for the same caller. */
    private static <R> CompletableFuture<R> in(Context context, Supplier<CompletableFuture<R>> here) {
        Context before = context.attach();
        try {
            return here.get();
        } finally {
            context.detach(before);
        }
    }
}
