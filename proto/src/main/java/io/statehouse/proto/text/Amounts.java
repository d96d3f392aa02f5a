package io.statehouse.proto.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes ({@code 512MiB}, {@code 1.1 GB}), durations ({@code 500ms}, {@code 1h30m}, {@code 6mo}), counts ({@code 100k})
 * and money ({@code $25}).
 *
 * <p>Every method returns empty for text that it cannot parse, and throws {@link AmbiguousAmountException} for text with two
 * readings: a single comma ({@code 25,00}, {@code 1,000}), or the duration unit {@code M}.
 */
public final class Amounts {
    private static final Pattern AMOUNT =
            Pattern.compile("([0-9][0-9_,]{0,26}(?:\\.[0-9]{1,18})?|\\.[0-9]{1,18})\\s*([a-zA-Z]*)\\s*");
    private static final Pattern GROUPED = Pattern.compile("[1-9][0-9]{0,2}(,[0-9]{3})+(\\.[0-9]+)?");
    private static final Pattern ONE_COMMA = Pattern.compile("[0-9]+,[0-9]+");
    private static final Pattern DOLLARS = Pattern.compile("(?i)^(\\$|usd)|(\\$|usd)$");
    private static final int NUMBER = 1;
    private static final int UNIT = 2;
    private static final int STEP_BITS = 10;
    private static final int MILLIS_NANOS_DIGITS = 6;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;
    private static final long NONE = 0;

    private Amounts() {}

    /** Parses a size, rounded down to whole bytes. K, M, G and T are powers of 1,024 in any spelling, as in the JVM and Docker. */
    public static OptionalLong bytes(String text) {
        Matcher amount = AMOUNT.matcher(text.strip());
        long unit = amount.matches() ? bytesOf(unit(amount)) : NONE;
        if (unit == NONE) {
            return OptionalLong.empty();
        }
        return number(amount, text.strip())
                .map(number -> number.multiply(BigDecimal.valueOf(unit)))
                .map(bytes -> whole(unit == 1 ? bytes : bytes.setScale(0, RoundingMode.DOWN)))
                .orElse(OptionalLong.empty());
    }

    /**
     * Parses a duration of one or more parts, largest unit first. A month is 30 days and a year 365.
     *
     * @param defaultUnit the unit of a bare number, such as {@code s}; empty if a unit is required
     */
    public static Optional<Duration> duration(String text, String defaultUnit) {
        String typed = text.strip();
        Matcher part = AMOUNT.matcher(typed);
        BigDecimal millis = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        do {
            if (!part.lookingAt()) {
                return Optional.empty();
            }
            if ("M".equals(part.group(UNIT)) && previousUnit != HOUR_MILLIS) {
                throw new AmbiguousAmountException(
                        typed,
                        with(part, UNIT, typed, "mo") + " for months",
                        with(part, UNIT, typed, "m") + " for minutes");
            }
            long unit = millisOf(unit(part).isEmpty() && part.start() == 0 ? defaultUnit : unit(part));
            Optional<BigDecimal> number = unit == NONE || unit >= previousUnit ? Optional.empty() : number(part, typed);
            if (number.isEmpty() || (unit(part).isEmpty() && part.end() < typed.length())) {
                return Optional.empty();
            }
            millis = millis.add(number.get().multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
            part.region(part.end(), typed.length());
        } while (part.regionStart() < typed.length());
        // Empty beyond 292 years.
        return whole(millis.movePointRight(MILLIS_NANOS_DIGITS).setScale(0, RoundingMode.DOWN)).stream()
                .mapToObj(Duration::ofNanos)
                .findFirst();
    }

    /** Parses a whole number as {@link #decimal} does, or a plain negative one. */
    public static OptionalLong count(String text) {
        try {
            return OptionalLong.of(Long.parseLong(text.strip()));
        } catch (NumberFormatException e) {
            return decimal(text).map(Amounts::whole).orElse(OptionalLong.empty());
        }
    }

    /** Parses a number with an optional suffix: {@code k} for thousands, {@code M} for millions. */
    public static Optional<BigDecimal> decimal(String text) {
        Matcher amount = AMOUNT.matcher(text.strip());
        long factor = amount.matches() ? factorOf(unit(amount)) : NONE;
        return factor == NONE
                ? Optional.empty()
                : number(amount, text.strip()).map(number -> number.multiply(BigDecimal.valueOf(factor)));
    }

    /** Parses a number as {@link #decimal} does, with an optional {@code $} or {@code USD} before or after it. */
    public static Optional<BigDecimal> money(String text) {
        return decimal(DOLLARS.matcher(text.strip()).replaceFirst(""));
    }

    private static String unit(Matcher amount) {
        return String.valueOf(amount.group(UNIT)).toLowerCase(Locale.ROOT);
    }

    private static Optional<BigDecimal> number(Matcher amount, String text) {
        String digits = String.valueOf(amount.group(NUMBER)).replace("_", "");
        if (ONE_COMMA.matcher(digits).matches()) {
            throw new AmbiguousAmountException(
                    text,
                    with(amount, NUMBER, text, digits.replace(',', '.')),
                    with(amount, NUMBER, text, digits.replace(",", "")));
        }
        return digits.contains(",") && !GROUPED.matcher(digits).matches()
                ? Optional.empty()
                : Optional.of(new BigDecimal(digits.replace(",", "")));
    }

    /** Returns the text with one matched group replaced. */
    private static String with(Matcher amount, int group, String text, String replacement) {
        return text.substring(0, amount.start(group)) + replacement + text.substring(amount.end(group));
    }

    private static OptionalLong whole(BigDecimal number) {
        try {
            return OptionalLong.of(number.longValueExact());
        } catch (ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    private static long factorOf(String suffix) {
        return switch (suffix) {
            case "" -> 1;
            case "k" -> 1_000;
            case "m" -> 1_000_000;
            default -> NONE;
        };
    }

    private static long bytesOf(String unit) {
        return switch (unit) {
            case "", "b", "byte", "bytes" -> 1;
            case "k", "kb", "ki", "kib" -> 1L << STEP_BITS;
            case "m", "mb", "mi", "mib" -> 1L << (2 * STEP_BITS);
            case "g", "gb", "gi", "gib" -> 1L << (3 * STEP_BITS);
            case "t", "tb", "ti", "tib" -> 1L << (4 * STEP_BITS);
            default -> NONE;
        };
    }

    private static long millisOf(String unit) {
        return switch (unit) {
            case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> HOUR_MILLIS;
            case "d", "day", "days" -> DAY_MILLIS;
            case "w", "wk", "wks", "week", "weeks" -> 7 * DAY_MILLIS;
            case "mo", "mos", "month", "months" -> 30 * DAY_MILLIS;
            case "y", "yr", "yrs", "year", "years" -> 365 * DAY_MILLIS;
            default -> NONE;
        };
    }
}
