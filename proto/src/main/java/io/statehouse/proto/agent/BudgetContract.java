package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.RunContract.Recorded;
import io.statehouse.proto.agent.Wire.As;
import io.statehouse.proto.agent.Wire.Inline;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Budgets, which are named {@code namespace}, {@code agent:NAME}, {@code session:ID} or {@code label:TEXT}. */
public final class BudgetContract {
    public static final AgentMethod<SetBudget, BudgetLimits> SET =
            AgentMethod.of("budget.set", Access.OPERATOR, SetBudget.class, BudgetLimits.class);
    public static final AgentMethod<RemoveBudget, None> REMOVE =
            AgentMethod.of("budget.remove", Access.OPERATOR, RemoveBudget.class, None.class);
    public static final AgentMethod<GetBudget, List<BudgetDetail>> GET =
            AgentMethod.ofList("budget.get", Access.READER, GetBudget.class, BudgetDetail.class);
    public static final AgentMethod<ListBudgets, BudgetPage> LIST =
            AgentMethod.of("budget.list", Access.READER, ListBudgets.class, BudgetPage.class);

    /** Returns {@link UsageRow}s, whose members are in the order of {@code by}. */
    public static final AgentMethod<GetUsage, List<RawJson>> USAGE = new AgentMethod<>(
            "budget.usage",
            Access.READER,
            GetUsage.class,
            () -> new Shape.ListOf(new Shape.Raw(List.of(Shape.of(UsageRow.class))), false));

    public static final AgentMethod<Reserve, ChangedReservation> RESERVE =
            AgentMethod.of("budget.reserve", Access.WRITER, Reserve.class, ChangedReservation.class);
    public static final AgentMethod<SettleReservation, SettledReservation> SETTLE =
            AgentMethod.of("budget.settle", Access.WRITER, SettleReservation.class, SettledReservation.class);
    public static final AgentMethod<ReleaseReservation, ChangedReservation> RELEASE =
            AgentMethod.of("budget.release", Access.WRITER, ReleaseReservation.class, ChangedReservation.class);

    private BudgetContract() {}

    /** The period over which spending accumulates. Days and months are in UTC. */
    public enum BudgetPeriod implements Word {
        TOTAL,
        DAY,
        MONTH
    }

    /** The state of a reservation. */
    public enum ReservationStatus implements Word {
        RESERVED,
        SETTLED,
        RELEASED
    }

    /** The fate of a reservation that is neither settled nor released in time: it is freed, or charged as an estimate. */
    public enum OnExpiry implements Word {
        RELEASE,
        CHARGE
    }

    /** Amounts in a request. Callers without exact numbers pass strings. */
    public record GivenAmounts(
            @As({Long.class, String.class}) @Nullable RawJson tokens,
            @As({BigDecimal.class, String.class}) @Nullable RawJson money,
            @As({Long.class, String.class}) @Nullable RawJson calls) {}

    /** Replaces all limits of a budget. A unit that is left out is unlimited. */
    public record SetBudget(
            @NotEmpty String budget,
            @Nullable BudgetPeriod period,
            @Inline GivenAmounts limits) {}

    /** Removes the limits of a budget for one period. */
    public record RemoveBudget(
            @NotEmpty String budget, @Nullable BudgetPeriod period) {}

    /** Reads a budget for each period that has limits. */
    public record GetBudget(@NotEmpty String budget) {}

    /** Lists budgets by name. */
    public record ListBudgets(
            @Max(1_000) @Nullable Long limit, @Nullable String after) {}

    /** Sums spending between two dates, grouped by any of {@code day}, {@code agent}, {@code model} and {@code tool}. */
    public record GetUsage(
            @Nullable List<String> by,
            @Nullable String from,
            @Nullable String to) {}

    /**
     * Reserves amounts from every budget that applies, or from none. The labels of the event session {@code session} apply
     * too, except those whose names are in {@code labels}.
     */
    public record Reserve(
            @NotEmpty @Nullable String agent,
            @NotEmpty @Nullable String session,
            @Nullable List<String> labels,
            @Nullable String model,
            @Nullable String tool,
            @Inline GivenAmounts amounts,
            @Max(LeaseContract.DURATION_MAX_MS) @Nullable Long ttlMs,
            @Nullable RecordEvents record,
            @Nullable OnExpiry onExpiry) {}

    /** Charges the actual or {@code estimated} amounts. A unit that is left out is charged as reserved. */
    public record SettleReservation(
            @NotEmpty String id,
            @Inline GivenAmounts spent,
            @Nullable String model,
            @Nullable String tool,
            @Nullable RecordEvents record,
            @Nullable Boolean estimated) {}

    /** Frees a reservation without charging it. */
    public record ReleaseReservation(
            @NotEmpty String id, @Nullable RecordEvents record) {}

    /** Exact amounts. A unit that is left out has no amount, which differs from zero. */
    public record Quantities(
            @Omitted @Nullable BigInteger tokens,
            @Omitted @Nullable BigDecimal money,
            @Omitted @Nullable BigInteger calls) {}

    /** The limits of a budget. */
    public record BudgetLimits(String budget, BudgetPeriod period, Quantities limits) {}

    /** A budget in its current period, which {@code span} names. {@code inherited_from} is the default that sets its limits. */
    public record BudgetInfo(
            String budget,
            BudgetPeriod period,
            String span,
            Quantities limits,
            Quantities spent,
            Quantities reserved,
            Quantities left,
            long reservations,
            @Omitted @Nullable String inheritedFrom) {}

    /** A budget with up to 100 of its open reservations. */
    public record BudgetDetail(@Inline BudgetInfo budget, List<ReservationInfo> heldBy) {}

    /** A page of budgets. */
    public record BudgetPage(
            List<BudgetInfo> budgets, @Nullable String next) {}

    /**
     * The spending of one group. It has the members that {@code by} names. {@code estimated} is the part of it that is
     * estimated, which includes the open reservations that are charged on expiry.
     */
    public record UsageRow(
            @Omitted @Nullable String day,
            @Omitted @Nullable String agent,
            @Omitted @Nullable String model,
            @Omitted @Nullable String tool,
            BigInteger tokens,
            BigDecimal money,
            BigInteger calls,
            @Omitted @Nullable Quantities estimated) {}

    /** Amounts that are held for one call. */
    public record ReservationInfo(
            String id,
            ReservationStatus status,
            @Nullable String agent,
            @Nullable String session,
            @Nullable String model,
            @Nullable String tool,
            Quantities reserved,
            List<BudgetSpan> budgets,
            String reservedAt,
            String expiresAt) {}

    /** A budget and the period of it that a reservation counts toward. */
    public record BudgetSpan(String budget, String span) {}

    /** A reservation that was just made or released. */
    public record ChangedReservation(
            @Inline ReservationInfo reservation,
            @Omitted @Nullable Recorded recorded) {}

    /** A settled reservation. {@code over} is the excess, and {@code late} says that it had expired. */
    public record SettledReservation(
            @Inline ReservationInfo reservation,
            Quantities spent,
            @Nullable Quantities over,
            boolean late,
            @Omitted @Nullable Recorded recorded) {}
}
