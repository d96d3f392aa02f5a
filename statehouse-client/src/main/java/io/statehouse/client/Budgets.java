package io.statehouse.client;

import io.statehouse.proto.agent.BudgetContract;
import io.statehouse.proto.agent.BudgetContract.BudgetPeriod;
import io.statehouse.proto.agent.BudgetContract.GetBudget;
import io.statehouse.proto.agent.BudgetContract.ReleaseReservation;
import io.statehouse.proto.agent.BudgetContract.ReservationInfo;
import io.statehouse.proto.agent.BudgetContract.SetBudget;
import io.statehouse.proto.agent.BudgetContract.SettleReservation;
import io.statehouse.proto.agent.BudgetContract.SettledReservation;
import java.time.Duration;

/**
 * Spending limits for agents. Reserve an upper bound before a model or tool call, then settle with the actual usage.
 * Obtain an instance from {@link AgentClient#budgets()}.
 *
 * <p>A budget is named {@code namespace}, {@code agent:NAME}, {@code session:ID} or {@code label:TEXT}.
 * {@code label:NAME=*} gives each value of the label its own account with those limits, unless the value
 * has a budget for that period.
 *
 * {@snippet :
 * Budgets budgets = db.agentLayer().budgets();
 * budgets.set("agent:buyer", Budgets.Period.DAY, Spend.NONE.money("25.00"));
 * var held = budgets.reserve(Spender.agent("buyer"), Spend.NONE.money("0.25"), Duration.ofMinutes(10));
 * budgets.settle(held, Spend.NONE.money("0.19"));
 * }
 */
public final class Budgets {
    private final AgentClient agents;

    Budgets(AgentClient agents) {
        this.agents = agents;
    }

    /** The period over which spending accumulates. */
    public enum Period {
        /** All time; spending never resets. */
        TOTAL,
        /** A calendar day in UTC, by the cluster's clock. */
        DAY,
        /** A calendar month in UTC, by the cluster's clock. */
        MONTH
    }

    /**
     * Replaces all limits of a budget for one period. Requires the operator role in the namespace.
     *
     * @param budget the budget's name
     * @param period the period to which the limits apply
     * @param limits the limits; a null unit is tracked but unlimited
     */
    public void set(String budget, Period period, Spend limits) {
        agents.call(BudgetContract.SET, new SetBudget(budget, BudgetPeriod.valueOf(period.name()), limits.given()));
    }

    /**
     * {@return the spent, reserved and remaining amounts of a budget for each configured period} See
     * {@code BudgetDetail} in {@code docs/agent-methods.md}.
     *
     * @param budget the budget's name
     */
    public Json get(String budget) {
        return agents.json("", BudgetContract.GET, new GetBudget(budget));
    }

    /**
     * Amounts held for a call until they are settled or released, or the reservation expires.
     *
     * @param id the reservation ID
     * @param reserved the amounts held
     */
    public record Reservation(String id, Spend reserved) {}

    /**
     * Atomically reserves from every budget that applies to the spender. If any has too little left, nothing is
     * reserved.
     *
     * @param spender the spender, which determines the applicable budgets
     * @param most the most that the call is expected to use
     * @param timeToLive the time after which the amounts are freed unless settled or released
     * @return the reservation
     * @throws StatehouseException.Refused with {@code QUOTA_EXCEEDED} if a budget has too little left; details:
     *     {@code budget}, {@code period}, {@code limit} (the unit) and {@code left}
     */
    public Reservation reserve(Spender spender, Spend most, Duration timeToLive) {
        ReservationInfo reservation = agents.call(BudgetContract.RESERVE, spender.request(most, timeToLive))
                .reservation();
        return new Reservation(reservation.id(), Spend.of(reservation.reserved()));
    }

    /**
     * The result of settling a reservation.
     *
     * @param spent the amounts charged
     * @param over the amounts by which the charge exceeded the reservation
     * @param isLate whether the reservation had expired, so that others may have reserved the same amounts
     */
    public record Settlement(Spend spent, Spend over, boolean isLate) {}

    /**
     * Charges the actual usage of a call, even if it exceeds the reservation.
     *
     * @param reservation the reservation
     * @param spent the actual usage; a null unit is charged at its reserved amount
     * @return the amounts charged
     */
    public Settlement settle(Reservation reservation, Spend spent) {
        SettledReservation settled = agents.call(
                BudgetContract.SETTLE, new SettleReservation(reservation.id(), spent.given(), null, null, null, null));
        return new Settlement(Spend.of(settled.spent()), Spend.of(settled.over()), settled.late());
    }

    /**
     * Releases a reservation without charging anything.
     *
     * @param reservation the reservation
     */
    public void release(Reservation reservation) {
        agents.call(BudgetContract.RELEASE, new ReleaseReservation(reservation.id(), null));
    }
}
