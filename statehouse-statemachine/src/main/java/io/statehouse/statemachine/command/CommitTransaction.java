package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import java.util.List;

/**
 * Apply all operations as one commit if all conditions hold, else nothing.
 *
 * @param isMerge whether it merges a timeline, or reverts an agent, and may have as many operations as that takes
 * @param isBulk whether it reaches the log as a {@link BulkCommit}, which has higher limits
 */
public record CommitTransaction(
        TxnId txnId,
        List<KeyOperation> operations,
        List<CommitCondition> conditions,
        List<RecordedRead> readSet,
        CommitOrigin origin,
        boolean isMerge,
        boolean isBulk)
        implements ClientCommand {
    /** Owns the ids of transactions that name no key. */
    public static final String NO_NAMESPACE = "\0";

    /** Stands for all owners of ids of transactions that change nothing. */
    public static final String LOOKING_ANYWHERE = lookingAt(Grant.EVERYWHERE);

    public CommitTransaction {
        operations = List.copyOf(operations);
        conditions = List.copyOf(conditions);
        readSet = List.copyOf(readSet);
    }

    /** Creates a transaction that fits a log entry. */
    public CommitTransaction(
            TxnId txnId,
            List<KeyOperation> operations,
            List<CommitCondition> conditions,
            List<RecordedRead> readSet,
            CommitOrigin origin,
            boolean isMerge) {
        this(txnId, operations, conditions, readSet, origin, isMerge, false);
    }

    /** Creates a transaction that fits a log entry and is no merge. */
    public CommitTransaction(
            TxnId txnId,
            List<KeyOperation> operations,
            List<CommitCondition> conditions,
            List<RecordedRead> readSet,
            CommitOrigin origin) {
        this(txnId, operations, conditions, readSet, origin, false);
    }

    public CommitTransaction under(TxnId id) {
        return new CommitTransaction(id, operations, conditions, readSet, origin, isMerge, isBulk);
    }

    /** Returns this transaction as a bulk commit. */
    public CommitTransaction inBulk() {
        return new CommitTransaction(txnId, operations, conditions, readSet, origin, isMerge, true);
    }

    /** Returns the limits on the counts and the inline bytes of this kind of transaction. */
    public Limits limits(Limits ordinary) {
        if (isBulk) {
            return ordinary.ofBulkCommits();
        }
        return isMerge ? ordinary.ofMerges() : ordinary;
    }

    /** Returns the limit on the total size of the values in parts of this kind of transaction. */
    public long largeBytesMax(Limits ordinary) {
        return isBulk ? ordinary.bulkLargeBytesMax() : ordinary.largeTransactionBytesMax();
    }

    /** Owns the ids of transactions that change nothing and look at a namespace first: who makes them may be a mere reader there. */
    public static String lookingAt(String namespace) {
        return NO_NAMESPACE + namespace;
    }

    /** What its id belongs to where ids have owners: the namespace of the first key that it changes, else of the first that it looks at. */
    public String defaultOwner() {
        if (!operations.isEmpty()) {
            return operations.getFirst().key().agent().namespace();
        }
        if (!conditions.isEmpty()) {
            return lookingAt(conditions.getFirst().key().agent().namespace());
        }
        return readSet.isEmpty()
                ? NO_NAMESPACE
                : lookingAt(readSet.getFirst().key().agent().namespace());
    }

    /** What the journal says its id belongs to; releases without owners have none for what changes nothing. */
    public String owner() {
        if (!txnId.isCommon()) {
            return txnId.owner();
        }
        return operations.isEmpty() ? NO_NAMESPACE : defaultOwner();
    }

    /** Whether its events tell which version each operation made. */
    public boolean isDerivableFromEvents() {
        return operations.stream().allMatch(KeyOperation::isDerivableFromEvents);
    }

    @Override
    public int featureLevel() {
        return operations.stream().mapToInt(KeyOperation::featureLevel).max().orElse(FeatureLevel.FIRST);
    }

    /** A member of an earlier release takes a key of another timeline for one that cannot be. */
    @Override
    public int neededLevel() {
        boolean isOnMain = operations.stream().allMatch(operation -> isOnMain(operation.key()))
                && conditions.stream().allMatch(condition -> isOnMain(condition.key()))
                && readSet.stream().allMatch(read -> isOnMain(read.key()));
        return Math.max(
                ClientCommand.super.neededLevel(), isOnMain && !isMerge ? FeatureLevel.FIRST : FeatureLevel.TIMELINES);
    }

    private static boolean isOnMain(Key key) {
        return key.agent().timeline().equals(TimelineId.MAIN);
    }

    @Override
    public long bytes() {
        long bytes = Sizes.logged(origin);
        for (KeyOperation operation : operations) {
            bytes += Sizes.PART + Sizes.of(operation.key()) + operation.valueBytes();
        }
        for (CommitCondition condition : conditions) {
            bytes += Sizes.PART + Sizes.of(condition.key());
        }
        for (RecordedRead read : readSet) {
            bytes += Sizes.PART + Sizes.of(read.key());
        }
        return bytes;
    }
}
