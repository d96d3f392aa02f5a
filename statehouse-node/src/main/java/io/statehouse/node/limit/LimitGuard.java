package io.statehouse.node.limit;

import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.command.SystemCommand;
import io.statehouse.statemachine.decide.RequestRules;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.json.LoneSurrogates;
import java.util.List;

/** Checks requests against the node's limits before they are proposed, and names the limit that was exceeded. */
public final class LimitGuard {
    private final Limits limits;
    private final long requestBytesMax;

    /** Creates a guard that does not limit the size of forwarded requests. */
    public LimitGuard(Limits limits) {
        this.limits = limits;
        requestBytesMax = Long.MAX_VALUE;
    }

    /** Creates a guard that also limits the size of forwarded requests. */
    public LimitGuard(NodeLimits node) {
        limits = node.core();
        requestBytesMax = node.requestBytesMax();
    }

    /** Returns how many keys the deletes by prefix of one transaction may delete. */
    public int prefixDeletesMax() {
        return limits.prefixDeletesMax();
    }

    /** Rejects a transaction built on this node that would be too large to forward, even if this node is the leader. */
    public void checkSendable(CommitTransaction transaction) {
        long idBytes = Sizes.PART + Sizes.of(transaction.txnId().value());
        atMost("requestBytesMax", requestBytesMax, transaction.bytes() + idBytes);
    }

    /** Checks a transaction, except for the contents of its values. */
    public void check(CommitTransaction transaction) {
        requireId("txn_id", transaction.txnId().value());
        Limits most = limitsOf(transaction);
        atMost(
                "transactionOperationsMax",
                most.transactionOperationsMax(),
                transaction.operations().size());
        atMost("conditionsMax", most.conditionsMax(), transaction.conditions().size());
        atMost("readSetMax", most.readSetMax(), transaction.readSet().size());
        check(transaction.origin());
        transaction.conditions().forEach(this::check);
        transaction.readSet().forEach(read -> check(read.key()));
        long bytes = 0;
        long largeBytes = 0;
        for (KeyOperation operation : transaction.operations()) {
            check(operation);
            bytes += sizeOf(operation);
            atMost("transactionBytesMax", most.transactionBytesMax(), bytes);
            LargeValue large = operation.largeValue();
            largeBytes += large == null ? 0 : large.bytes();
            atMost("largeTransactionBytesMax", transaction.largeBytesMax(Limits.DEFAULT), largeBytes);
        }
    }

    /** Returns whether these operations and this many conditions are within the limits of one transaction. */
    public boolean fits(List<KeyOperation> operations, int conditions) {
        try {
            operations.forEach(this::check);
        } catch (ServiceException tooLarge) {
            return false;
        }
        return operations.size() <= limits.transactionOperationsMax()
                && conditions <= limits.conditionsMax()
                && operations.stream().mapToLong(LimitGuard::sizeOf).sum() <= limits.transactionBytesMax();
    }

    /** A node whose limits on transactions were lowered applies them to bulk commits too. */
    private Limits limitsOf(CommitTransaction transaction) {
        boolean isLowered = limits.transactionOperationsMax() < Limits.DEFAULT.transactionOperationsMax()
                || limits.transactionBytesMax() < Limits.DEFAULT.transactionBytesMax();
        return transaction.isBulk() && isLowered ? limits : transaction.limits(limits);
    }

    /** Refuses lone surrogates in values. A member below their feature level would refuse to edit such a value, and diverge. */
    public static void refuseLoneSurrogates(CommitTransaction transaction) {
        for (KeyOperation operation : transaction.operations()) {
            JsonBytes json = operation instanceof KeyOperation.Edit edit ? edit.argument() : operation.value();
            if (json != null && !json.isInParts() && LoneSurrogates.areIn(JsonGuard.stored(json))) {
                throw Refusals.invalid(
                        "json",
                        "a string contains a lone surrogate, which needs feature level " + FeatureLevel.LONE_SURROGATES
                                + "; upgrade all members, or replace the character");
            }
        }
    }

    private void check(CommitCondition condition) {
        if (condition instanceof CommitCondition.AgentUnchangedSince since) {
            check(since.agent());
        } else {
            check(condition.key());
        }
    }

    public void check(SetRetention set) {
        requireId("txn_id", set.txnId().value());
        checkNamespace(set.namespace());
        if (set.policy().maxAgeMillis() < 0) {
            throw Refusals.invalid("max_age_ms", "negative");
        }
        atMost("retentionAgeMax", Limits.TTL_MAX.toMillis(), set.policy().maxAgeMillis());
    }

    public void check(KeyOperation operation) {
        if (operation instanceof KeyOperation.DeletePrefix all && all.prefix().isEmpty()) {
            check(all.agent());
        } else {
            check(operation.key());
        }
        LargeValue large = operation.largeValue();
        if (large == null) {
            atMost("valueBytesMax", limits.valueBytesMax(), operation.valueBytes());
        } else {
            check(large);
        }
        if (operation instanceof KeyOperation.Append append) {
            atMost(
                    "keyBytesMax",
                    limits.keyBytesMax(),
                    Sizes.of(append.key().name()) + KeyOperation.Append.ITEM_NAME_BYTES);
        }
    }

    /** Checks a value in parts. A node with a lowered value limit applies that limit to such values too. */
    private void check(LargeValue value) {
        if (limits.valueBytesMax() < Limits.DEFAULT.valueBytesMax()) {
            atMost("valueBytesMax", limits.valueBytesMax(), value.bytes());
        }
        Reply broken = new RequestRules(Limits.DEFAULT).violation(value);
        if (broken != null) {
            throw Refusals.of(SystemCommand.NO_CALLER, broken);
        }
    }

    public int jsonDepthMax() {
        return limits.jsonDepthMax();
    }

    /** Returns the bytes of the operation that count toward the transaction size limit. */
    public static long sizeOf(KeyOperation operation) {
        return Sizes.of(operation.key()) + operation.valueBytes();
    }

    /** Checks that a staged transaction stays within the commit limits with one more operation. */
    public void checkStaged(int operations, long bytes) {
        atMost("transactionOperationsMax", limits.transactionOperationsMax(), operations);
        atMost("transactionBytesMax", limits.transactionBytesMax(), bytes);
    }

    public void check(Key key) {
        check(key.agent());
        requireText("key", key.name());
        atMost("keyBytesMax", limits.keyBytesMax(), Sizes.of(key.name()));
    }

    public void check(Agent agent) {
        checkNamespace(agent.namespace());
        requireId("agent_id", agent.id());
    }

    public void check(JournalQuery.Scope scope) {
        switch (scope) {
            case JournalQuery.Scope.Whole whole -> {}
            case JournalQuery.Scope.OfNamespace of -> checkNamespace(of.namespace());
            case JournalQuery.Scope.OfAgent of -> check(of.agent());
        }
    }

    public void checkNamespace(String namespace) {
        requireId("namespace", namespace);
    }

    public void check(TxnId id) {
        requireId("txn_id", id.value());
    }

    public void checkPrefix(String prefix) {
        atMost("keyBytesMax", limits.keyBytesMax(), Sizes.of(prefix));
    }

    public void check(CommitOrigin origin) {
        origin.labels().forEach(label -> requireText("label name", label.name()));
        atMost("originBytesMax", limits.originBytesMax(), Sizes.of(origin));
    }

    public void requireId(String field, String id) {
        requireText(field, id);
        atMost("idBytesMax", limits.idBytesMax(), Sizes.of(id));
    }

    private static void requireText(String field, String text) {
        if (text.isEmpty()) {
            throw Refusals.invalid(field, "empty");
        }
        if (LoneSurrogates.areIn(text)) {
            throw Refusals.invalid(field, "contains a lone surrogate");
        }
    }

    public static void atMost(String limit, long max, long actual) {
        if (actual > max) {
            throw Refusals.limitExceeded(limit, max, actual);
        }
    }
}
