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
 * Forwards transactions to the leader's API.
 *
 * <p>Futures fail with a {@link ServiceException}: the leader's own error, NOT_READY if it was unreachable, or
 * OUTCOME_UNKNOWN if the connection was lost after sending. The caller's token is forwarded, and the leader checks its
 * roles again.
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
