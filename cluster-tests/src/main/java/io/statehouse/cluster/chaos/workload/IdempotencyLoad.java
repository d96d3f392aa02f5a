package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Load;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * W5: several callers send the same transaction with the same id through different nodes, concurrently and much later.
 * Some send different contents with that id. Only one of these requests may take effect, once.
 */
public final class IdempotencyLoad extends Workload {
    private static final int REMEMBERED_MAX = 256;
    private static final int RECENT = 3;
    private static final int NEW_PERCENT = 25;
    private static final int LONG_AGO_PERCENT = 30;
    private static final int FORGERY_PERCENT = 10;
    private static final int CONDITIONAL_PERCENT = 30;
    private static final int KEYS = 6;
    private static final Agent AGENT = Words.agent("orders");

    private final AtomicLong orders = new AtomicLong();

    /** Guarded by itself; oldest first. */
    private final List<Order> known = new ArrayList<>();

    public IdempotencyLoad(int processes) {
        super(Load.IDEMPOTENCY, "idempotency", processes);
    }

    /** Uses enough callers to cause races. */
    public IdempotencyLoad() {
        this(3);
    }

    /** A request that was sent before and may be sent again. */
    private record Order(TxnId id, KeyOperation operation, List<CommitCondition> conditions) {}

    @Override
    Actor hire(Desk desk) {
        return () -> {
            Order order = desk.chance(NEW_PERCENT) ? null : remembered(desk);
            Order sent = order == null ? make(desk) : order;
            boolean isForgery = order != null && desk.chance(FORGERY_PERCENT);
            var forged = new KeyOperation.Put(sent.operation().key(), Words.json("\"forged\""));
            var _ = desk.anyClient()
                    .commit(sent.id(), List.of(isForgery ? forged : sent.operation()), sent.conditions());
        };
    }

    private Order make(Desk desk) {
        Key key = AGENT.key("order-" + desk.random().nextInt(KEYS));
        List<CommitCondition> conditions = desk.chance(CONDITIONAL_PERCENT)
                ? List.of(new CommitCondition.Exists(key))
                : List.<CommitCondition>of();
        Order order = new Order(desk.client().newId(), Words.put(key, orders.incrementAndGet()), conditions);
        synchronized (known) {
            known.add(order);
            if (known.size() > REMEMBERED_MAX) {
                known.removeFirst();
            }
        }
        return order;
    }

    private @Nullable Order remembered(Desk desk) {
        synchronized (known) {
            if (known.isEmpty()) {
                return null;
            }
            int oldest = desk.chance(LONG_AGO_PERCENT) ? 0 : Math.max(0, known.size() - RECENT);
            return known.get(desk.random().nextInt(oldest, known.size()));
        }
    }
}
