package io.statehouse.node.staging;

import io.statehouse.node.caller.Authority;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Sizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The transactions that are being staged on this node, in memory, each with an end that comes without its client's help.
 *
 * <p>Bounded in number and bytes. What ended is remembered for a while, so that a late verb hears what became of its
 * transaction instead of that there never was one.
 */
final class StagedTransactions {
    /** Ended transactions remembered; older ones are answered from the ledger. */
    static final int ENDED_MAX = 100_000;

    /** No less than the memory that a transaction takes without its texts, and each of its operations. */
    static final int TRANSACTION_BYTES = 512;

    static final int OPERATION_BYTES = 320;

    private final LimitGuard guard;
    private final LongSupplier nanoTime;
    private final Supplier<TxnId> newId;

    /**
     * Guards everything below. Invariant: {@code due} holds what {@code open} holds but for transactions that commit past
     * their time, the shares hold the number and the memory of the open, and no id is both open and ended.
     */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<TxnId, Staged> open = new HashMap<>();
    private final TreeMap<Due, Staged> due = new TreeMap<>();
    private final Map<TxnId, Ended> ended = new LinkedHashMap<>();
    private final FairShareLimiter transactions;
    private final FairShareLimiter bytes;
    private long begun;

    StagedTransactions(NodeLimits limits, LimitGuard guard, LongSupplier nanoTime, Supplier<TxnId> newId) {
        this.transactions = FairShareLimiter.beyond("stagedTransactionsMax", limits.stagedTransactionsMax());
        this.bytes = FairShareLimiter.beyond("stagedBytesMax", limits.stagedBytesMax());
        this.guard = guard;
        this.nanoTime = nanoTime;
        this.newId = newId;
    }

    sealed interface Ended {
        record Committed(CommitTs at) implements Ended {}

        record Aborted() implements Ended {}

        record Expired() implements Ended {}

        /** Its commit was sent, and no answer came before its time was over. */
        record InDoubt() implements Ended {}
    }

    /** What a commit finds under its id. */
    public sealed interface Found {
        record Ready(CommitTransaction transaction) implements Found {}

        /** Never begun here, or ended longer ago than is remembered. */
        record Unknown() implements Found {}

        record InDoubt() implements Found {}
    }

    private enum Phase {
        OPEN,
        COMMITTING,
        /** A commit was sent without an answer: no more changes, but the same commit may be sent again. */
        IN_DOUBT
    }

    private record Due(long nanos, long order) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            // By difference, as System.nanoTime asks.
            int byTime = Long.signum(nanos - other.nanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private static final class Staged {
        private final TxnId id;
        private final String account;
        private final CommitOrigin origin;
        private final Due due;
        private final List<KeyOperation> operations = new ArrayList<>();

        /** Of what is to be committed. */
        private long bytes;

        /** What it takes here. */
        private long memory;

        private Phase phase = Phase.OPEN;
        /** Once a commit was sent without an answer, no refusal of a later one takes the doubt away. */
        private boolean wasInDoubt;

        private Staged(TxnId id, String account, CommitOrigin origin, Due due, long memory) {
            this.id = id;
            this.account = account;
            this.origin = origin;
            this.due = due;
            this.memory = memory;
        }
    }

    /** @param by whose it is: others find nothing under the same characters, and it is charged to the account */
    TxnId begin(Authority by, Duration timeout, CommitOrigin origin) {
        return locked(() -> {
            expire();
            long memory = TRANSACTION_BYTES + Sizes.of(origin);
            transactions.take(by.account(), 1);
            try {
                bytes.take(by.account(), memory);
            } catch (ServiceException refusal) {
                transactions.release(by.account(), 1);
                throw refusal;
            }
            TxnId id = newId.get().ownedBy(by.secretSha256());
            Due end = new Due(nanoTime.getAsLong() + timeout.toNanos(), begun++);
            Staged staged = new Staged(id, by.account(), origin, end, memory);
            open.put(id, staged);
            due.put(staged.due, staged);
            return id;
        });
    }

    void add(TxnId id, KeyOperation operation) {
        long size = LimitGuard.sizeOf(operation);
        locked(() -> {
            Staged staged = requireOpen(id);
            guard.checkStaged(staged.operations.size() + 1, staged.bytes + size);
            bytes.take(staged.account, size + OPERATION_BYTES);
            staged.operations.add(operation);
            staged.bytes += size;
            staged.memory += size + OPERATION_BYTES;
            return id;
        });
    }

    List<KeyOperation> operations(TxnId id) {
        return locked(() -> List.copyOf(requireOpen(id).operations));
    }

    /** Whether the id is staged here and has not ended. */
    boolean isStaged(TxnId id) {
        return locked(() -> {
            expire();
            return open.containsKey(id);
        });
    }

    /** Closes the transaction to further changes and hands out what is to be committed. */
    Found startCommit(TxnId id) {
        return locked(() -> {
            expire();
            Staged staged = open.get(id);
            if (staged == null) {
                return ended(id);
            }
            if (staged.phase == Phase.COMMITTING) {
                throw TransactionRefusals.committing(id);
            }
            staged.phase = Phase.COMMITTING;
            return new Found.Ready(new CommitTransaction(id, staged.operations, List.of(), List.of(), staged.origin));
        });
    }

    private Found ended(TxnId id) {
        return switch (ended.get(id)) {
            case null -> new Found.Unknown();
            case Ended.InDoubt inDoubt -> new Found.InDoubt();
            case Ended how -> throw refusalOf(id, how);
        };
    }

    /** The commit was answered: the transaction is over. */
    void end(TxnId id, Ended how) {
        locked(() -> {
            Staged staged = open.get(id);
            if (staged != null) {
                remove(staged, how);
            }
            return id;
        });
    }

    /** This commit was definitely not applied, and may be tried again. */
    void reopen(TxnId id) {
        endCommit(id, false);
    }

    /** It is unknown whether the commit was applied. */
    void markInDoubt(TxnId id) {
        endCommit(id, true);
    }

    private void endCommit(TxnId id, boolean isInDoubt) {
        locked(() -> {
            Staged staged = open.get(id);
            if (staged != null) {
                staged.wasInDoubt |= isInDoubt;
                staged.phase = staged.wasInDoubt ? Phase.IN_DOUBT : Phase.OPEN;
                // While it was committing its time may have passed.
                due.put(staged.due, staged);
            }
            return id;
        });
    }

    /** Drops the transaction if it is open; anything else stays what it is. Tells whether it was. */
    boolean abort(TxnId id) {
        return locked(() -> {
            expire();
            Staged staged = open.get(id);
            if (staged == null || staged.phase != Phase.OPEN) {
                return false;
            }
            remove(staged, new Ended.Aborted());
            return true;
        });
    }

    /** Frees what is over its time; called by a timer, so that nothing waits for a client. Returns how many ended. */
    int expireDue() {
        return locked(this::expire);
    }

    int count() {
        return locked(open::size);
    }

    long bytes() {
        return bytes.taken();
    }

    /** Whether any caller stages a transaction under these characters. */
    boolean isStagedByAnyone(TxnId id) {
        return locked(
                () -> open.keySet().stream().anyMatch(staged -> staged.value().equals(id.value())));
    }

    private Staged requireOpen(TxnId id) {
        expire();
        Staged staged = open.get(id);
        if (staged == null) {
            Ended how = ended.get(id);
            throw how == null ? TransactionRefusals.notFound(id) : refusalOf(id, how);
        }
        if (staged.phase != Phase.OPEN) {
            throw TransactionRefusals.committing(id);
        }
        return staged;
    }

    private int expire() {
        int count = 0;
        while (!due.isEmpty() && due.firstKey().nanos() - nanoTime.getAsLong() <= 0) {
            Staged staged = due.firstEntry().getValue();
            if (staged.phase == Phase.COMMITTING) {
                // Its answer ends it; until then it only stops being due.
                due.remove(staged.due);
                continue;
            }
            remove(staged, staged.phase == Phase.IN_DOUBT ? new Ended.InDoubt() : new Ended.Expired());
            count++;
        }
        return count;
    }

    private void remove(Staged staged, Ended how) {
        open.remove(staged.id);
        due.remove(staged.due);
        transactions.release(staged.account, 1);
        bytes.release(staged.account, staged.memory);
        ended.put(staged.id, how);
        if (ended.size() > ENDED_MAX) {
            ended.remove(ended.keySet().iterator().next());
        }
    }

    private static ServiceException refusalOf(TxnId id, Ended how) {
        return switch (how) {
            case Ended.Committed committed -> TransactionRefusals.alreadyCommitted(id, committed.at());
            case Ended.Aborted aborted -> TransactionRefusals.aborted(id);
            case Ended.Expired expired -> TransactionRefusals.expired(id);
            case Ended.InDoubt inDoubt -> TransactionRefusals.expired(id);
        };
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
