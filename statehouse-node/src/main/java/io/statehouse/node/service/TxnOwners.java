package io.statehouse.node.service;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitTransaction;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Finds the namespace of a transaction id, so that callers without a common namespace share no ids.
 *
 * <p>Without tokens, an id is unique within the whole store.
 */
public final class TxnOwners {
    private final ReplicatedLog log;
    private final AccessPolicy policy;

    TxnOwners(ReplicatedLog log, AccessPolicy policy) {
        this.log = log;
        this.policy = policy;
    }

    /** Returns the transaction with its id scoped as it is in the log. */
    CommitTransaction owned(CommitTransaction transaction) {
        return transaction.under(owned(transaction.txnId(), transaction.defaultOwner()));
    }

    /** Scopes an id to the namespace in which it is used. */
    public TxnId owned(TxnId id, String namespace) {
        return hasOwners() ? id.ownedBy(namespace) : id.common();
    }

    /**
     * Returns both scopes for a request that may change nothing: the namespace, and its scope for read-only commits.
     */
    public List<TxnId> writeAndReadOnlyIds(TxnId id, String namespace) {
        return List.of(owned(id, namespace), owned(id, CommitTransaction.readOnlyOwner(namespace)));
    }

    /** Scopes the id of a request without a namespace to the first namespace in which the caller is admin. */
    public TxnId administered(CallContext caller, TxnId id) {
        SortedSet<String> namespaces = granted(caller, Role.ADMIN);
        return owned(id, namespaces.contains(Grant.EVERYWHERE) ? Grant.EVERYWHERE : namespaces.getFirst());
    }

    /**
     * Returns every scoped id that the id may refer to for a caller: in the namespaces where it has the role, in the
     * read-only scopes of the namespaces that it may read, and without a namespace.
     */
    List<TxnId> all(CallContext caller, Role role, TxnId id) {
        SortedSet<String> namespaces = granted(caller, role);
        return !hasOwners() || namespaces.contains(Grant.EVERYWHERE)
                ? List.of(id.common())
                : Stream.of(
                                namespaces.stream(),
                                policy.namespaces(caller, Role.READER).stream().map(CommitTransaction::readOnlyOwner),
                                Stream.of(CommitTransaction.NO_NAMESPACE))
                        .flatMap(owners -> owners)
                        .map(id::ownedBy)
                        .toList();
    }

    /** Throws instead of returning an empty set, since the token may have been revoked after admission. */
    private SortedSet<String> granted(CallContext caller, Role role) {
        SortedSet<String> namespaces = policy.namespaces(caller, role);
        if (namespaces.isEmpty()) {
            throw Refusals.denied(role, null);
        }
        return namespaces;
    }

    private boolean hasOwners() {
        return policy.requiresTokens() && log.query(StateMachine::featureLevel) >= FeatureLevel.OWNED_IDS;
    }
}
