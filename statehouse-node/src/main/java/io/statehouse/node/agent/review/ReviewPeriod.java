package io.statehouse.node.agent.review;

import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.error.Refusals;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An inclusive range of UTC days. */
record ReviewPeriod(LocalDate since, LocalDate until) {
    private static final int DAYS_DEFAULT = 7;
    private static final int DAYS_MAX = 366;
    private static final LocalDate LAST = LocalDate.of(9999, 12, 31);

    ReviewPeriod {
        if (since.isAfter(until)) {
            throw Refusals.invalid("since", since + " is after until, which is " + until);
        }
    }

    /** Returns a period of at most a year, by default the last seven days. */
    static ReviewPeriod recent(@Nullable String since, @Nullable String until, long nowMillis) {
        LocalDate last = day("until", until, ReviewKeys.day(nowMillis));
        LocalDate first = day("since", since, last.minusDays(DAYS_DEFAULT - 1));
        long days = last.toEpochDay() - first.toEpochDay() + 1;
        if (days > DAYS_MAX) {
            throw Refusals.invalid(
                    "since",
                    first + " to " + last + " is " + days + " days; request at most " + DAYS_MAX + " at a time");
        }
        return new ReviewPeriod(first, last);
    }

    /** Returns a period of any length, by default all time. */
    static ReviewPeriod any(@Nullable String since, @Nullable String until) {
        return new ReviewPeriod(day("since", since, LocalDate.EPOCH), day("until", until, LAST));
    }

    private static LocalDate day(String name, @Nullable String text, LocalDate fallback) {
        try {
            LocalDate day = text == null ? fallback : LocalDate.parse(text);
            if (day.getYear() < 0 || day.isAfter(LAST)) {
                throw Refusals.invalid(name, day + " does not have a four-digit year");
            }
            return day;
        } catch (DateTimeParseException e) {
            throw Refusals.invalid(
                    name,
                    "'" + MessageText.start(e.getParsedString(), MessageText.PREVIEW_CHARS)
                            + "' is not a UTC date such as 2026-10-07");
        }
    }

    boolean contains(LocalDate day) {
        return !day.isBefore(since) && !day.isAfter(until);
    }

    List<LocalDate> days() {
        return since.datesUntil(until.plusDays(1)).toList();
    }
}
