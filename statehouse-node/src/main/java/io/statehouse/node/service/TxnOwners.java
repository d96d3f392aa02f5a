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

    /** A transaction as it is logged. */
    CommitTransaction owned(CommitTransaction transaction) {
        return transaction.under(owned(transaction.txnId(), transaction.defaultOwner()));
    }

    /** An id that is used for something in a namespace. */
    public TxnId owned(TxnId id, String namespace) {
        return hasOwners() ? id.ownedBy(namespace) : id.common();
    }

    /** The same for what may turn out to change nothing there: it then belongs to those who look at the namespace. */
    public List<TxnId> changingOrNot(TxnId id, String namespace) {
        return List.of(owned(id, namespace), owned(id, CommitTransaction.lookingAt(namespace)));
    }

    /** An id that is used for something that is in no namespace: it belongs to the first one that the caller is admin of. */
    public TxnId administered(CallContext caller, TxnId id) {
        SortedSet<String> namespaces = granted(caller, Role.ADMIN);
        return owned(id, namespaces.contains(Grant.EVERYWHERE) ? Grant.EVERYWHERE : namespaces.getFirst());
    }

    /**
     * All that an id may stand for to a caller: what was done in the namespaces where it has a role, or in none, and what has changed nothing
     * and looked at those that it may read.
     */
    List<TxnId> all(CallContext caller, Role role, TxnId id) {
        SortedSet<String> namespaces = granted(caller, role);
        return !hasOwners() || namespaces.contains(Grant.EVERYWHERE)
                ? List.of(id.common())
                : Stream.of(
                                namespaces.stream(),
                                policy.namespaces(caller, Role.READER).stream().map(CommitTransaction::lookingAt),
                                Stream.of(CommitTransaction.NO_NAMESPACE))
                        .flatMap(owners -> owners)
                        .map(id::ownedBy)
                        .toList();
    }

    /** Never none: a token may have been revoked since the call was let in. */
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
