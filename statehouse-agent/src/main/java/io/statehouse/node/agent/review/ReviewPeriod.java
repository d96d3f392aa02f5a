package io.statehouse.node.agent.review;

import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.error.Refusals;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An inclusive range of UTC days. */
record ReviewPeriod(LocalDate since, LocalDate until) {
    private static final int DAYS_DEFAULT = 7;
    private static final int DAYS_MAX = 366;
    private static final LocalDate LAST = LocalDate.of(9999, 12, 31);
    private static final Pattern RECENT = Pattern.compile("([1-9]\\d{0,3}) ?(?:d|days?|(w|weeks?))( ago)?");

    ReviewPeriod {
        if (since.isAfter(until)) {
            throw Refusals.invalid("since", since + " is after until, which is " + until);
        }
    }

    /** Returns a period of at most a year, by default the last seven days. */
    static ReviewPeriod recent(@Nullable String since, @Nullable String until, long nowMillis) {
        LocalDate today = ReviewKeys.day(nowMillis);
        LocalDate last = day("until", until, today, today);
        LocalDate first = day("since", since, last.minusDays(DAYS_DEFAULT - 1), today);
        long days = last.toEpochDay() - first.toEpochDay() + 1;
        if (days > DAYS_MAX) {
            throw Refusals.invalid(
                    "since",
                    first + " to " + last + " is " + days + " days; request at most " + DAYS_MAX + " at a time");
        }
        return new ReviewPeriod(first, last);
    }

    /** Returns a period of any length, by default all time. */
    static ReviewPeriod any(@Nullable String since, @Nullable String until, long nowMillis) {
        LocalDate today = ReviewKeys.day(nowMillis);
        return new ReviewPeriod(day("since", since, LocalDate.EPOCH, today), day("until", until, LAST, today));
    }

    private static LocalDate day(String name, @Nullable String text, LocalDate fallback, LocalDate today) {
        try {
            LocalDate day = text == null ? fallback : parse(text.strip(), today);
            if (day.getYear() < 0 || day.isAfter(LAST)) {
                throw Refusals.invalid(name, day + " does not have a four-digit year");
            }
            return day;
        } catch (DateTimeParseException e) {
            throw Refusals.invalid(
                    name,
                    "'" + MessageText.start(e.getParsedString(), MessageText.PREVIEW_CHARS)
                            + "' is not a UTC date such as 2026-10-07, today, yesterday, or a number of days such as 30d");
        }
    }

    /** {@code 7d} is the first of the last seven days, which include today; {@code 7d ago} is the day before that. */
    private static LocalDate parse(String text, LocalDate today) {
        String word = text.toLowerCase(Locale.ROOT);
        Matcher recent = RECENT.matcher(word);
        if (recent.matches()) {
            long count = Long.parseLong(recent.group(1));
            LocalDate ago = recent.group(2) == null ? today.minusDays(count) : today.minusWeeks(count);
            return recent.group(3) == null ? ago.plusDays(1) : ago;
        }
        return switch (word) {
            case "today", "now" -> today;
            case "yesterday" -> today.minusDays(1);
            default -> LocalDate.parse(text);
        };
    }

    boolean contains(LocalDate day) {
        return !day.isBefore(since) && !day.isAfter(until);
    }

    List<LocalDate> days() {
        return since.datesUntil(until.plusDays(1)).toList();
    }
}
