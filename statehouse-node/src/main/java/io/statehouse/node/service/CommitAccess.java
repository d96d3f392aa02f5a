package io.statehouse.node.service;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.caller.KeyGrants;
import io.statehouse.node.caller.Person;
import io.statehouse.node.caller.Subject;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.Priority;
import io.statehouse.node.reserved.ReservedAgents;
import io.statehouse.node.reserved.ToolResultPieces;
import io.statehouse.proto.agent.AgentMethod;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks that a caller has the roles that a transaction needs. Every commit passes through here, whatever its route. */
public final class CommitAccess {
    /** An audit line describes this many keys. Its transaction id leads to the commit with all of them. */
    private static final int AUDITED_KEYS_MAX = 8;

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

    /** Returns a commit's priority. It is a method's only if that built it; without tokens, a member's word for that suffices. */
    Priority priorityOf(CallContext caller, CommitTransaction transaction, CommitSource source) {
        boolean isOfMethod = source == CommitSource.METHOD || (caller.isAtLeader() && !policy.requiresTokens());
        return isOfMethod ? Priority.ofCommit(transaction) : Priority.OTHER;
    }

    /**
     * Throws PERMISSION_DENIED unless the caller may commit the transaction. Conditions and the read set need the reader role.
     *
     * @return the keys that a writer could not change; if there are any, the commit must wait for {@link #audit}
     */
    List<Key> require(CallContext caller, CommitTransaction transaction, CommitSource source) {
        List<Key> protectedKeys = new ArrayList<>();
        requireActor(caller, transaction);
        boolean isOpenToApprovers = isOpenToApprovers(caller, transaction, source);
        if (transaction.operations().isEmpty() && !isOpenToApprovers) {
            policy.require(caller, Role.WRITER, null);
        }
        KeyGrants writes = new KeyGrants(policy, caller, Role.WRITER, transaction.txnId());
        for (KeyOperation operation : transaction.operations()) {
            if (isOpenToApprovers
                    && policy.permits(
                            caller, Role.APPROVER, operation.key().agent().namespace())) {
                if (ReservedAgents.needsOperator(operation, transaction.conditions(), source)) {
                    protectedKeys.add(operation.key());
                }
                continue;
            }
            if (!isResultOfApprover(caller, operation)) {
                writes.require(operation.key());
            }
            if (requireIfProtected(caller, transaction.txnId(), operation, transaction.conditions(), source)) {
                protectedKeys.add(operation.key());
            }
        }
        KeyGrants reads = new KeyGrants(policy, caller, Role.READER, transaction.txnId());
        for (CommitCondition condition : transaction.conditions()) {
            reads.require(condition.key());
        }
        for (RecordedRead read : transaction.readSet()) {
            reads.require(read.key());
        }
        return protectedKeys;
    }

    /** Throws PERMISSION_DENIED unless the caller may commit a transaction of its own. Returns whether that is audited. */
    public boolean isAudited(CallContext caller, CommitTransaction transaction) {
        return !require(caller, transaction, CommitSource.CLIENT).isEmpty();
    }

    /** Clients store a large result before they settle its call. */
    private boolean isResultOfApprover(CallContext caller, KeyOperation operation) {
        String namespace = operation.key().agent().namespace();
        return ToolResultPieces.mayChange(operation)
                && !policy.permits(caller, Role.WRITER, namespace)
                && policy.permits(caller, Role.APPROVER, namespace)
                && log.query(machine -> ToolResultPieces.isUpload(machine.view(), operation));
    }

    /** Operators may name any actor, because an import keeps the original ones. */
    private void requireActor(CallContext caller, CommitTransaction transaction) {
        String actor = transaction.origin().actor();
        if (!policy.verifiesPersons() || !Person.looksVerified(actor)) {
            return;
        }
        List<String> namespaces = transaction.operations().stream()
                .map(operation -> operation.key().agent().namespace())
                .distinct()
                .toList();
        if (namespaces.isEmpty()
                || !namespaces.stream().allMatch(namespace -> policy.permits(caller, Role.OPERATOR, namespace))) {
            policy.requireUnreserved(caller, "actor", actor);
        }
    }

    /** The label is trusted only if this node or the holder of its forwarding key set it. The method has checked the tool. */
    private boolean isOpenToApprovers(CallContext caller, CommitTransaction transaction, CommitSource source) {
        return source == CommitSource.METHOD
                && policy.requiresTokens()
                && transaction.origin().labels().stream()
                        .anyMatch(label -> label.name().equals(CommitSource.METHOD_LABEL)
                                && AgentMethod.isOpenToApprovers(label.value()))
                && caller.hop() != CallContext.Hop.AT_LEADER;
    }

    /** Records a commit that changes keys which only operators may change. Completes when the record is durable. */
    CompletableFuture<Void> audit(CallContext caller, TxnId id, List<Key> protectedKeys) {
        Subject subject = Subject.of("protected_keys", Integer.toString(protectedKeys.size()));
        for (Key key : protectedKeys.subList(0, Math.min(protectedKeys.size(), AUDITED_KEYS_MAX))) {
            // The part after a colon is the id of a session or a guild.
            String agent = key.agent().id();
            int colon = agent.indexOf(':');
            subject = subject.and("namespace", key.agent().namespace())
                    .and("agent", colon < 0 ? agent : agent.substring(0, colon))
                    .and("key_sha256", Subject.hashOf(key));
        }
        return policy.administered(caller, id, subject);
    }

    /** Throws PERMISSION_DENIED unless the caller may add the operation to a staged transaction. */
    public void requireStaged(CallContext caller, TxnId id, KeyOperation operation) {
        new KeyGrants(policy, caller, Role.WRITER, id).require(operation.key());
        boolean _ = requireIfProtected(caller, id, operation, List.of(), CommitSource.CLIENT);
    }

    /** Requires the operator role if the operation needs it, and returns whether it does. */
    private boolean requireIfProtected(
            CallContext caller,
            TxnId id,
            KeyOperation operation,
            List<CommitCondition> conditions,
            CommitSource source) {
        if (!policy.requiresTokens()) {
            return false;
        }
        Key key = operation.key();
        if (ReservedAgents.needsOperator(operation, conditions, source)) {
            requireOperator(
                    caller,
                    id,
                    key,
                    "agent " + key.agent().id() + " is reserved: change it through the methods of the agent layer");
            return true;
        }
        if (ToolResultPieces.mayChange(operation)
                && log.query(machine -> ToolResultPieces.changes(machine.view(), operation, prefixDeletesMax))) {
            requireOperator(caller, id, key, "a recorded tool result cannot be changed or deleted by a writer");
            return true;
        }
        return false;
    }

    private void requireOperator(CallContext caller, TxnId id, Key key, String why) {
        try {
            policy.require(caller, Role.OPERATOR, key.agent().namespace(), new AccessPolicy.About(id, key));
        } catch (ServiceException denied) {
            throw new ServiceException(denied.kind(), denied.text() + "; " + why, denied.details());
        }
    }
}
