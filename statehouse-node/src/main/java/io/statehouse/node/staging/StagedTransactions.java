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
 * Holds this node's staged transactions in memory and expires them without help from their clients.
 *
 * <p>Their number and size are bounded. Ended transactions are remembered for a while, so that a late request gets the
 * outcome instead of a not-found error.
 */
final class StagedTransactions {
    /** Ended transactions remembered; older ones are answered from the ledger. */
    static final int ENDED_MAX = 100_000;

    /** Upper bounds on the memory overhead of a transaction and of each operation, excluding their strings. */
    static final int TRANSACTION_BYTES = 512;

    static final int OPERATION_BYTES = 320;

    private final LimitGuard guard;
    private final LongSupplier nanoTime;
    private final Supplier<TxnId> newId;

    /**
     * Guards all fields below. Invariants: {@code due} has the same transactions as {@code open}, except those that are
     * committing past their deadline; the limiters hold the count and memory of the open transactions; and no id is
     * both open and ended.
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

        /** The commit was sent, but no response arrived before the transaction expired. */
        record InDoubt() implements Ended {}
    }

    /** The result of looking up an id for commit. */
    public sealed interface Found {
        record Ready(CommitTransaction transaction) implements Found {}

        /** Never begun here, or ended longer ago than is remembered. */
        record Unknown() implements Found {}

        record InDoubt() implements Found {}
    }

    private enum Phase {
        OPEN,
        COMMITTING,
        /** A commit got no response. No more changes are allowed, but the same commit may be retried. */
        IN_DOUBT
    }

    private record Due(long nanos, long order) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            // Compare by subtraction, as System.nanoTime requires.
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

        /** The size of the operations to commit. */
        private long bytes;

        /** The estimated memory that the transaction occupies on this node. */
        private long memory;

        private Phase phase = Phase.OPEN;
        /** Set once a commit got no response; the rejection of a later attempt does not resolve that doubt. */
        private boolean wasInDoubt;

        private Staged(TxnId id, String account, CommitOrigin origin, Due due, long memory) {
            this.id = id;
            this.account = account;
            this.origin = origin;
            this.due = due;
            this.memory = memory;
        }
    }

    /**
     * Begins a transaction.
     *
     * @param by the owner, whose account is charged; other tokens cannot see the transaction under the same id
     */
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

    /** Freezes the transaction and returns the operations to commit. */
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

    /** Ends a transaction whose commit got a definite response. */
    void end(TxnId id, Ended how) {
        locked(() -> {
            Staged staged = open.get(id);
            if (staged != null) {
                remove(staged, how);
            }
            return id;
        });
    }

    /** Records that this commit attempt was definitely not applied and may be retried. */
    void reopen(TxnId id) {
        endCommit(id, false);
    }

    /** Records that the outcome of the commit is unknown. */
    void markInDoubt(TxnId id) {
        endCommit(id, true);
    }

    private void endCommit(TxnId id, boolean isInDoubt) {
        locked(() -> {
            Staged staged = open.get(id);
            if (staged != null) {
                staged.wasInDoubt |= isInDoubt;
                staged.phase = staged.wasInDoubt ? Phase.IN_DOUBT : Phase.OPEN;
                // Its deadline may have passed during the commit, which removes it from the index.
                due.put(staged.due, staged);
            }
            return id;
        });
    }

    /** Aborts the transaction if it is open, and returns whether it was. */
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

    /** Ends the expired transactions and returns their number. Called by a timer, so cleanup needs no client. */
    int expireDue() {
        return locked(this::expire);
    }

    int count() {
        return locked(open::size);
    }

    long bytes() {
        return bytes.taken();
    }

    /** Returns whether any caller has a staged transaction with this id. */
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
                // The commit's response will end it; until then only remove it from the deadline index.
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
