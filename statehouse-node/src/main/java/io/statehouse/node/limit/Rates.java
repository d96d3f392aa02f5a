package io.statehouse.node.limit;

import io.statehouse.node.error.Refusals;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Enforces the operations-per-second quotas of namespaces.
 *
 * <p>Each node counts its own proposals in memory, since rates need not agree across replicas; after a leader change a
 * namespace gets a fresh one-second burst. Delete-only transactions are not counted. A transaction larger than the
 * remaining budget is accepted, and later ones wait correspondingly longer.
 */
public final class Rates {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    private final ReplicatedLog log;
    private final LongSupplier nanoTime;

    /** At most one bucket per namespace with a quota. */
    private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();

    public Rates(ReplicatedLog log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /** Charges a transaction to its namespaces, or throws if one is over its rate. */
    public void take(CommitTransaction transaction) {
        if (!log.query(StateMachine::hasQuotas)
                || transaction.operations().stream().allMatch(KeyOperation::isDelete)) {
            return;
        }
        Map<String, Integer> counts = new LinkedHashMap<>();
        transaction
                .operations()
                .forEach(operation -> counts.merge(operation.key().agent().namespace(), 1, Integer::sum));
        counts.forEach((namespace, count) -> {
            long max = log.query(machine -> machine.usage(namespace)).quota().operationsPerSecondMax();
            if (max > 0) {
                buckets.computeIfAbsent(namespace, made -> new Bucket(nanoTime.getAsLong()))
                        .take(namespace, count, max, nanoTime.getAsLong());
            }
        });
    }

    /** A leaky bucket of operations that drains at the quota's rate. */
    private static final class Bucket {
        private long seenNanos;
        private double level;

        Bucket(long nowNanos) {
            this.seenNanos = nowNanos;
        }

        synchronized void take(String namespace, int count, long max, long nowNanos) {
            level = Math.max(0, level - (nowNanos - seenNanos) / NANOS_PER_SECOND * max);
            seenNanos = nowNanos;
            if (level >= max) {
                double seconds = (level - max + 1) / max;
                throw Refusals.tooMany(namespace, max, 1 + (long) (seconds * MILLIS_PER_SECOND));
            }
            level += count;
        }
    }
}
