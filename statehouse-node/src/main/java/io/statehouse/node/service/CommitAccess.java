package io.statehouse.node.service;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.caller.KeyGrants;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.ReservedAgents;
import io.statehouse.node.reserved.ToolResultPieces;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import java.util.List;

/** Checks that a caller has the roles that a transaction needs. Every commit passes through here, whatever its route. */
public final class CommitAccess {
    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final int prefixDeletesMax;

    CommitAccess(ReplicatedLog log, AccessPolicy policy, int prefixDeletesMax) {
        this.log = log;
        this.policy = policy;
        this.prefixDeletesMax = prefixDeletesMax;
    }

    /**
     * Returns the source of a transaction that arrived as a commit request. Members of earlier releases forward the commits of
     * methods without a forwarding key, so every forwarded commit counts as one until all members are upgraded.
     */
    CommitSource sourceOf(CallContext caller) {
        boolean isOfMethod = caller.hop() == CallContext.Hop.METHOD_AT_LEADER
                || (caller.isAtLeader() && log.query(StateMachine::featureLevel) < FeatureLevel.FORWARDING_KEYS);
        return isOfMethod ? CommitSource.METHOD : CommitSource.CLIENT;
    }

    /** Throws PERMISSION_DENIED unless the caller may commit the transaction. Conditions and the read set need the reader role. */
    void require(CallContext caller, CommitTransaction transaction, CommitSource source) {
        KeyGrants writes = new KeyGrants(policy, caller, Role.WRITER, transaction.txnId());
        for (KeyOperation operation : transaction.operations()) {
            writes.require(operation.key());
            requireUnprotected(caller, transaction.txnId(), operation, transaction.conditions(), source);
        }
        KeyGrants reads = new KeyGrants(policy, caller, Role.READER, transaction.txnId());
        for (CommitCondition condition : transaction.conditions()) {
            reads.require(condition.key());
        }
        for (RecordedRead read : transaction.readSet()) {
            reads.require(read.key());
        }
    }

    /** Throws PERMISSION_DENIED unless the caller may add the operation to a staged transaction. */
    public void requireStaged(CallContext caller, TxnId id, KeyOperation operation) {
        new KeyGrants(policy, caller, Role.WRITER, id).require(operation.key());
        requireUnprotected(caller, id, operation, List.of(), CommitSource.CLIENT);
    }

    private void requireUnprotected(
            CallContext caller,
            TxnId id,
            KeyOperation operation,
            List<CommitCondition> conditions,
            CommitSource source) {
        if (!policy.requiresTokens()) {
            return;
        }
        Key key = operation.key();
        if (ReservedAgents.needsOperator(operation, conditions, source)) {
            requireOperator(
                    caller,
                    id,
                    key,
                    "agent " + key.agent().id() + " is reserved: change it through the methods of the agent layer");
        } else if (ToolResultPieces.mayChange(operation)
                && log.query(machine -> ToolResultPieces.changes(machine.view(), operation, prefixDeletesMax))) {
            requireOperator(caller, id, key, "a recorded tool result cannot be changed or deleted by a writer");
        }
    }

    private void requireOperator(CallContext caller, TxnId id, Key key, String why) {
        try {
            policy.require(caller, Role.OPERATOR, key.agent().namespace(), new AccessPolicy.About(id, key));
        } catch (ServiceException denied) {
            throw new ServiceException(denied.kind(), denied.text() + "; " + why, denied.details());
        }
    }
}
