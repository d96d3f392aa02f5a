package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.proto.agent.ReviewContract.RunSums;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A mutable set of exact counters. */
public final class Sums {
    /** A counter. Its stored name is short, because every add stores the whole value again. */
    public enum Counter {
        RUNS("r"),
        FAILED_RUNS("rf"),
        MODEL_CALLS("m"),
        MODEL_ERRORS("me"),
        TOOL_CALLS("t"),
        TOOL_ERRORS("te"),
        TOKENS_IN("in"),
        TOKENS_OUT("out"),
        COST("usd"),
        ESTIMATED_CALLS("est"),
        ESTIMATED_COST("eusd"),
        UNPRICED_CALLS("unp");

        private final String stored;

        Counter(String stored) {
            this.stored = stored;
        }
    }

    private static final List<Counter> COUNTERS = List.of(Counter.values());

    private final Map<Counter, BigDecimal> amounts = new EnumMap<>(Counter.class);

    public static Sums parse(JsonNode stored) {
        Sums sums = new Sums();
        if (stored instanceof JsonObject object) {
            for (Counter counter : COUNTERS) {
                if (object.members().get(counter.stored) instanceof JsonNumber number) {
                    sums.add(counter, new BigDecimal(number.text()));
                }
            }
        }
        return sums;
    }

    public static Sums total(Collection<Sums> parts) {
        Sums total = new Sums();
        parts.forEach(total::add);
        return total;
    }

    public Sums add(Counter counter, long amount) {
        return add(counter, BigDecimal.valueOf(amount));
    }

    public Sums add(Counter counter, BigDecimal amount) {
        if (amounts.merge(counter, amount, BigDecimal::add).signum() == 0) {
            amounts.remove(counter);
        }
        return this;
    }

    public Sums add(Sums other) {
        other.amounts.forEach(this::add);
        return this;
    }

    public Sums subtract(Sums other) {
        other.amounts.forEach((counter, amount) -> add(counter, amount.negate()));
        return this;
    }

    /** Returns a copy with only the counters that the groups of a dimension have. */
    public Sums within(Dimension dimension) {
        Sums kept = new Sums().add(this);
        if (dimension.equals(Dimension.TOOL)) {
            kept.amounts.keySet().retainAll(Set.of(Counter.TOOL_CALLS, Counter.TOOL_ERRORS));
        } else if (dimension.equals(Dimension.MODEL)) {
            kept.amounts
                    .keySet()
                    .removeAll(Set.of(Counter.RUNS, Counter.FAILED_RUNS, Counter.TOOL_CALLS, Counter.TOOL_ERRORS));
        } else if (dimension.equals(Dimension.NODE)) {
            kept.amounts.keySet().removeAll(Set.of(Counter.RUNS, Counter.FAILED_RUNS));
        }
        return kept;
    }

    public boolean isZero() {
        return amounts.isEmpty();
    }

    public BigDecimal cost() {
        return amount(Counter.COST);
    }

    /** Returns the part of the cost that consists of reservations. */
    public BigDecimal estimatedCost() {
        return amount(Counter.ESTIMATED_COST);
    }

    /** Returns the cost without estimates. */
    public BigDecimal pricedCost() {
        return cost().subtract(estimatedCost());
    }

    public long calls() {
        return count(Counter.MODEL_CALLS) + count(Counter.TOOL_CALLS);
    }

    public long count(Counter counter) {
        return amount(counter).longValue();
    }

    private BigDecimal amount(Counter counter) {
        return amounts.getOrDefault(counter, BigDecimal.ZERO);
    }

    public DocumentBuilder toDocument() {
        DocumentBuilder stored = DocumentBuilder.empty();
        amounts.forEach((counter, amount) -> stored.with(counter.stored, new JsonNumber(amount.toPlainString())));
        return stored;
    }

    public RunSums describe(Histogram times) {
        return new RunSums(
                count(Counter.RUNS),
                count(Counter.FAILED_RUNS),
                count(Counter.MODEL_CALLS),
                count(Counter.TOOL_CALLS),
                count(Counter.MODEL_ERRORS) + count(Counter.TOOL_ERRORS),
                amount(Counter.TOKENS_IN).toBigInteger(),
                amount(Counter.TOKENS_OUT).toBigInteger(),
                cost().stripTrailingZeros(),
                count(Counter.ESTIMATED_CALLS),
                count(Counter.UNPRICED_CALLS),
                estimatedCost().signum() == 0 ? null : estimatedCost().stripTrailingZeros(),
                times.percentile(50),
                times.percentile(95));
    }
}
