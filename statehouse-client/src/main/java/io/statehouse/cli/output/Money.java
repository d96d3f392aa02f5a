package io.statehouse.cli.output;

import java.math.BigDecimal;
import java.util.Locale;

/** Formats amounts of money for people. */
public final class Money {
    private static final int CENTS_DIGITS = 2;

    private Money() {}

    /** Returns an amount with its cents and any further digits, such as {@code $1,250.00} or {@code $0.0031}. */
    public static String of(BigDecimal usd) {
        int digits = Math.max(CENTS_DIGITS, usd.stripTrailingZeros().scale());
        return (usd.signum() < 0 ? "-$" : "$") + String.format(Locale.ROOT, "%,." + digits + "f", usd.abs());
    }
}
