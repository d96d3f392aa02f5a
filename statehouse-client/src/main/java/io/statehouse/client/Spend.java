package io.statehouse.client;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Exact amounts of tokens, money and calls, used for budget limits, reservations and charges.
 *
 * @param tokens the number of tokens, or null if unspecified
 * @param money the amount in the single currency that the namespace uses, or null if unspecified
 * @param calls the number of calls, or null if unspecified
 */
public record Spend(
        @Nullable Long tokens,
        @Nullable BigDecimal money,
        @Nullable Long calls) {
    /** An instance with no amounts specified, from which to derive others. */
    public static final Spend NONE = new Spend(null, null, null);

    /**
     * {@return a copy with the given number of tokens}
     *
     * @param amount the number of tokens
     */
    public Spend tokens(long amount) {
        return new Spend(amount, money, calls);
    }

    /**
     * {@return a copy with the given amount of money}
     *
     * @param amount a decimal number, such as {@code "0.25"}
     * @throws NumberFormatException if the amount is not a decimal number
     */
    public Spend money(String amount) {
        return new Spend(tokens, new BigDecimal(amount), calls);
    }

    /**
     * {@return a copy with the given number of calls}
     *
     * @param amount the number of calls
     */
    public Spend calls(long amount) {
        return new Spend(tokens, money, amount);
    }

    Map<String, @Nullable Object> params() {
        Map<String, @Nullable Object> params = new HashMap<>();
        params.put("tokens", tokens);
        params.put("money", money);
        params.put("calls", calls);
        return params;
    }

    static Spend of(@Nullable Object told) {
        Map<?, ?> amounts = told instanceof Map<?, ?> map ? map : Map.of();
        return new Spend(
                amounts.get("tokens") instanceof Number tokens ? Long.valueOf(tokens.longValue()) : null,
                amounts.get("money") instanceof Number money ? new BigDecimal(money.toString()) : null,
                amounts.get("calls") instanceof Number calls ? Long.valueOf(calls.longValue()) : null);
    }
}
