package io.statehouse.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Budgets that bound what agents spend: reserve before a call, settle after it with what it really took.
 *
 * <p>A budget is {@code namespace}, {@code agent:NAME}, {@code session:ID} or {@code label:TEXT}.
 */
public final class Budgets {
    private final AgentClient agents;

    Budgets(AgentClient agents) {
        this.agents = agents;
    }

    /** Over what time a budget counts. */
    public enum Period {
        TOTAL,
        /** From midnight to midnight, UTC, by the cluster's time. */
        DAY,
        MONTH
    }

    /** Sets all limits of a budget; a unit without one is counted and not bounded. For operators of the namespace. */
    public void set(String budget, Period period, Spend limits) {
        Map<String, @Nullable Object> params = limits.params();
        params.put("budget", budget);
        params.put("period", period.name().toLowerCase(Locale.ROOT));
        agents.execute("budget.set", params);
    }

    /** What is spent, reserved and left of a budget, over each period it is set for; see docs/agents.md. */
    public Json get(String budget) {
        return agents.query("budget.get", Map.of("budget", budget));
    }

    /** Amounts that are held for a call until it is settled or released, or its time is over. */
    public record Reservation(String id, Spend reserved) {}

    /**
     * Reserves from all budgets that bound the spender, or from none.
     *
     * @param timeToLive after which an amount that was neither settled nor released is free again
     * @throws StatehouseException.Refused QUOTA_EXCEEDED when one has too little left; details: {@code budget}, {@code period},
     *     {@code limit} (the unit), {@code left}
     */
    public Reservation reserve(Spender spender, Spend most, Duration timeToLive) {
        Map<String, @Nullable Object> params = new HashMap<>(spender.params());
        params.putAll(most.params());
        params.put("ttl_ms", timeToLive.toMillis());
        Map<String, @Nullable Object> told =
                agents.execute("budget.reserve", params).toMap();
        return new Reservation(String.valueOf(told.get("id")), Spend.of(told.get("reserved")));
    }

    /**
     * What was charged.
     *
     * @param over by how much that is more than was reserved
     * @param isLate whether the reservation had expired, so that others may have reserved the same amounts
     */
    public record Settlement(Spend spent, Spend over, boolean isLate) {}

    /** Charges what a call really took, also when that is more than was reserved. A unit that is not said took what was reserved. */
    public Settlement settle(Reservation reservation, Spend spent) {
        Map<String, @Nullable Object> params = spent.params();
        params.put("id", reservation.id());
        Map<String, @Nullable Object> told =
                agents.execute("budget.settle", params).toMap();
        return new Settlement(
                Spend.of(told.get("spent")), Spend.of(told.get("over")), Boolean.TRUE.equals(told.get("late")));
    }

    /** Releases a reservation without a charge. */
    public void release(Reservation reservation) {
        agents.execute("budget.release", Map.of("id", reservation.id()));
    }
}
