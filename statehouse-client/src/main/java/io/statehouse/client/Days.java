package io.statehouse.client;

import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/**
 * A period of UTC days, including both ends. A day is a date such as {@code 2026-10-07}, {@code today} or
 * {@code yesterday}, by the cluster's clock.
 *
 * @param since the first day; null for a period of seven days, or in an export for no bound
 * @param until the last day; null for today
 */
public record Days(@Nullable String since, @Nullable String until) {
    /**
     * {@return the most recent days, including today}
     *
     * @param days the number of days
     */
    public static Days last(int days) {
        return new Days(days + "d", null);
    }

    /**
     * {@return a period between two dates}
     *
     * @param first the first day
     * @param last the last day
     */
    public static Days of(LocalDate first, LocalDate last) {
        return new Days(first.toString(), last.toString());
    }
}
