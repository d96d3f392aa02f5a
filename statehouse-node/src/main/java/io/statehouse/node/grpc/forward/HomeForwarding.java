package io.statehouse.node.grpc.forward;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.mapping.ResultMapper;
import io.statehouse.node.service.TransactionOutcome;
import io.statehouse.node.staging.StagedTxnId;
import io.statehouse.node.staging.TransactionService;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.TxnId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the calls of a staged transaction to its home node. If that node is unreachable, the transaction is aborted,
 * so that the error is definite.
 */
public record HomeForwarding(ReplicatedLog log, PeerConnections peers, TransactionService transactions) {
    /** A call on a staged transaction, with its method and request as received. */
    public record Staged<Q extends Message, R>(MethodDescriptor<Q, R> method, Q request, String txnId) {}

    /** Runs the call on the transaction's home node, or locally if that is this node or there is none. */
    public <Q extends Message, R> CompletableFuture<R> atHome(
            CallContext caller, Staged<Q, R> call, Supplier<CompletableFuture<R>> here) {
        return atHome(caller, call, here, lost -> end(caller, call, lost, fate -> refused(call, lost, fate)));
    }

    /** Routes a read-only call to the home node. Does not abort the transaction if that node is unreachable. */
    public <Q extends Message, R> CompletableFuture<R> forwardToHome(
            CallContext caller, Staged<Q, R> call, Supplier<CompletableFuture<R>> here) {
        return atHome(
                caller,
                call,
                here,
                lost -> CompletableFuture.failedFuture(
                        Refusals.notReady("the transaction is staged on another node: " + lost.getMessage())));
    }

    /**
     * Routes a commit to the home node. If that node is lost after the request was sent and the transaction turns out
     * to be committed, it was this request that committed it, so the result is returned.
     */
    public <Q extends Message> CompletableFuture<CommitResponse> commitAtHome(
            CallContext caller, Staged<Q, CommitResponse> call, Supplier<CompletableFuture<CommitResponse>> here) {
        return atHome(
                caller,
                call,
                here,
                lost -> end(
                        caller,
                        call,
                        lost,
                        fate -> fate instanceof TransactionOutcome.Committed committed && lost.wasSent()
                                ? CompletableFuture.completedFuture(ResultMapper.commit(committed.reply()))
                                : refused(call, lost, fate)));
    }

    private <Q extends Message, R> CompletableFuture<R> atHome(
            CallContext caller,
            Staged<Q, R> call,
            Supplier<CompletableFuture<R>> here,
            Function<PeerConnections.PeerLost, CompletableFuture<R>> whenLost) {
        Member home = caller.mayForwardToHome() ? homeOf(call.txnId()) : null;
        if (home == null) {
            return here.get();
        }
        return peers.call(new PeerConnections.Destination(home, Calls.TO_HOME), call.method(), call.request(), caller)
                .exceptionallyCompose(failure -> {
                    Throwable cause = Refusals.unwrap(failure);
                    return cause instanceof PeerConnections.PeerLost lost
                            ? whenLost.apply(lost)
                            : CompletableFuture.failedFuture(cause);
                });
    }
    /** Aborts the transaction unless it has already ended, so that the caller gets a definite outcome. */
    private <R> CompletableFuture<R> end(
            CallContext caller,
            Staged<?, R> call,
            PeerConnections.PeerLost lost,
            Function<TransactionOutcome, CompletableFuture<R>> translate) {
        if (lost.isLate()) {
            return CompletableFuture.failedFuture(lost.translate());
        }
        // A failure to resolve the transaction says nothing about the lost call, so report the original failure.
        return CompletableFuture.completedFuture(new TxnId(call.txnId()))
                .thenCompose(id -> transactions.end(caller, id))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(lost.translate()))
                .thenCompose(translate);
    }

    private static <R> CompletableFuture<R> refused(
            Staged<?, R> call, PeerConnections.PeerLost lost, TransactionOutcome fate) {
        return CompletableFuture.failedFuture(
                TransactionService.lost(new TxnId(call.txnId()), lost.peer().id(), fate));
    }

    /** Returns the transaction's home node, or null if that is this node or is not a member. */
    private @Nullable Member homeOf(String txnId) {
        String home = StagedTxnId.homeOf(txnId);
        if (home == null || home.equals(log.leadership().self().id())) {
            return null;
        }
        ClusterView cluster = log.cluster();
        return Stream.concat(cluster.voters().stream(), cluster.listeners().stream())
                .filter(member -> member.id().equals(home))
                .findFirst()
                .orElse(null);
    }
}
