package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.runs.Bill.Accuracy;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cost of a model call, as its last event and the budgets get it.
 *
 * @param usage the member {@code usage} of the event's payload
 * @param metadata the event's metadata
 * @param settlement the amounts for {@code budget.settle}; null to release the reservation
 */
record Charge(
        JsonObject usage, JsonObject metadata, @Nullable JsonObject settlement) {
    /** The server's limit. */
    private static final int DECIMALS_MAX = 18;

    static Charge none(String model) {
        return new Charge(new JsonObject(), Trees.object("model", model), null);
    }

    static Charge cached(String model) {
        return new Charge(new JsonObject(), Trees.object("model", model, "cost_usd", 0, "cost_basis", "cached"), null);
    }

    /** @param isFinal false if the call broke off, so that its usage is only a lower bound */
    static Charge of(Settings settings, String model, Usage usage, boolean isFinal) {
        return of(settings, model, new Bill(usage, Accuracy.EXACT), isFinal);
    }

    static Charge of(Settings settings, String model, Bill bill, boolean isFinal) {
        Usage usage = bill.usage();
        JsonObject counts = counts(usage);
        JsonObject metadata = Trees.object("model", model);
        JsonObject settlement = Trees.object("model", model.isEmpty() ? null : model);
        BigDecimal cost = valid(usage.reportedCost());
        // A reported cost is exact even if a unit is unknown.
        Accuracy accuracy = Accuracy.EXACT;
        // A call without usage was not free, which a price function would conclude.
        if (!counts.isEmpty()) {
            long input = Trees.number(counts, "input");
            long output = Trees.number(counts, "output");
            Trees.with(metadata, "tokens_in", input, "tokens_out", output);
            settlement.addProperty("tokens", input + output);
            BigDecimal own = price(settings, model, usage);
            cost = own == null ? cost : own;
            accuracy = own == null ? accuracy : bill.accuracy();
        }
        boolean isLowerBound = cost == null || !isFinal || accuracy == Accuracy.LOWER_BOUND;
        if (isLowerBound) {
            BigDecimal reserved = settings.reserve();
            if (reserved != null) {
                cost = cost == null ? reserved : reserved.max(cost);
            } else if (!isFinal) {
                cost = null;
            }
        }
        if (isLowerBound || accuracy != Accuracy.EXACT) {
            metadata.addProperty("cost_basis", cost == null ? "unknown" : "estimated");
            settlement.addProperty("estimated", true);
        }
        if (cost != null) {
            metadata.addProperty("cost_usd", cost);
            settlement.addProperty("money", cost);
        }
        return new Charge(counts, metadata, settlement);
    }

    /** Returns the units that are not zero, as they are recorded. */
    static JsonObject counts(Usage usage) {
        JsonObject counts = Trees.object("input", usage.input(), "output", usage.output());
        Trees.with(counts, "cache_read", usage.cacheRead(), "cache_write", usage.cacheWrite());
        new TreeMap<>(usage.units()).forEach(counts::addProperty);
        counts.entrySet().removeIf(count -> count.getValue().getAsLong() <= 0);
        return counts;
    }

    /** Makes a write also settle or release the reservation, if there is one. */
    Write ending(@Nullable String reservation, Write write) {
        if (reservation == null) {
            return write;
        }
        JsonObject params = Trees.object("id", reservation);
        return settlement == null
                ? write.calling("budget.release", params)
                : write.calling("budget.settle", Trees.merge(params, settlement));
    }

    private static @Nullable BigDecimal price(Settings settings, String model, Usage usage) {
        try {
            return valid(settings.prices().cost(model, usage));
        } catch (RuntimeException failure) {
            Journals.LOG.log(System.Logger.Level.ERROR, "the price function failed for the model " + model, failure);
            return null;
        }
    }

    private static @Nullable BigDecimal valid(@Nullable BigDecimal cost) {
        if (cost == null || cost.signum() < 0) {
            return null;
        }
        return cost.scale() > DECIMALS_MAX ? cost.setScale(DECIMALS_MAX, RoundingMode.HALF_EVEN) : cost;
    }
}
