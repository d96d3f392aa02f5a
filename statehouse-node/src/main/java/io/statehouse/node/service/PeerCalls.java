package io.statehouse.node.service;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.Member;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The port to the APIs of the other nodes, for transactions, which only the leader commits.
 *
 * <p>Futures fail with a {@link ServiceException}: what the leader answered, NOT_READY when it was not reached, or
 * OUTCOME_UNKNOWN when the connection was lost after sending. The caller's token goes along, and the leader checks its
 * roles itself.
 */
public interface PeerCalls {
    /**
     * Forwards a transaction to the leader.
     *
     * @param forwardingKey the leader's key, if an agent method computed the transaction and the cluster requires tokens
     */
    CompletableFuture<Reply.Committed> commit(
            Member leader, CommitTransaction transaction, CallContext caller, OptionalLong forwardingKey);

    CompletableFuture<TransactionOutcome> resolve(Member leader, TxnId id, CallContext caller);
}
