package io.statehouse.client;

import io.statehouse.proto.agent.BudgetContract.GivenAmounts;
import io.statehouse.proto.agent.BudgetContract.Quantities;
import io.statehouse.proto.agent.RawJson;
import java.math.BigDecimal;
import java.math.BigInteger;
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

    GivenAmounts given() {
        return new GivenAmounts(raw(tokens), raw(money), raw(calls));
    }

    private static @Nullable RawJson raw(@Nullable Number amount) {
        return amount == null ? null : Json.of(amount).raw();
    }

    static Spend of(@Nullable Quantities amounts) {
        return amounts == null ? NONE : new Spend(whole(amounts.tokens()), amounts.money(), whole(amounts.calls()));
    }

    private static @Nullable Long whole(@Nullable BigInteger amount) {
        return amount == null ? null : Long.valueOf(amount.longValue());
    }
}
