package io.statehouse.cli.input;

import io.statehouse.client.Read;
import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.Amounts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/** Parses the values of options, and refuses an invalid one with an example. */
public final class OptionValues {
    private static final Duration DURATION_MAX = Duration.ofDays(7);

    private OptionValues() {}

    /** Reads {@code 10}, {@code 2.5} (seconds), {@code 10s}, {@code 500ms}, {@code 2m}. */
    public static Duration duration(String text, String option) {
        Duration duration = parse(text, "s", option)
                .orElseThrow(
                        () -> new UsageError(option + " is '" + text + "'; use seconds (10, 2.5), 500ms, 10s or 2m"));
        if (duration.isZero() || duration.compareTo(DURATION_MAX) > 0) {
            throw new UsageError(option + " is '" + text + "'; it must be more than 0 and at most 7 days");
        }
        return duration;
    }

    /** Validates that a number is positive, and returns 0 if it is null. */
    public static long positive(@Nullable Long number, String option) {
        if (number != null && number < 1) {
            throw new UsageError(option + " is " + number + "; it must be 1 or more");
        }
        return number == null ? 0 : number;
    }

    /** Returns whether the text is a zero duration, such as {@code 0} or {@code 0s}. */
    public static boolean isZero(String text, String option) {
        return parse(text, "s", option).filter(Duration::isZero).isPresent();
    }

    /** Reads {@code 90s}, {@code 1h30m}, {@code 30d}, {@code 6mo}, {@code 1y}. */
    public static Duration age(String text, String option) {
        return parse(text, "", option)
                .filter(age -> age.toMillis() > 0)
                .orElseThrow(() ->
                        new UsageError(option + " is '" + text + "'; use a duration such as 90s, 15m, 12h or 30d"));
    }

    private static Optional<Duration> parse(String text, String defaultUnit, String option) {
        try {
            return Amounts.duration(text, defaultUnit);
        } catch (AmbiguousAmountException e) {
            throw new UsageError(option + ": " + e.getMessage(), e);
        }
    }

    /** Reads {@code 1000000}, {@code 512MiB}, {@code 1.1GB}. */
    public static long size(String text, String option) {
        try {
            return Amounts.bytes(text)
                    .orElseThrow(() ->
                            new UsageError(option + " is " + text + "; use a size such as 1000000, 512MiB or 2GiB"));
        } catch (AmbiguousAmountException e) {
            throw new UsageError(option + ": " + e.getMessage(), e);
        }
    }

    /** Converts the value of any {@code long} option: {@code 500}, {@code 100k}, {@code 1.5M}. */
    public static long count(String text) {
        try {
            return Amounts.count(text)
                    .orElseThrow(() ->
                            new TypeConversionException("'" + text + "' is not a whole number such as 500 or 100k"));
        } catch (AmbiguousAmountException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Converts the value of any {@code int} option. */
    public static int smallCount(String text) {
        long count = count(text);
        if (count != (int) count) {
            throw new TypeConversionException("'" + text + "' is out of range; the limit is " + Integer.MAX_VALUE);
        }
        return (int) count;
    }

    /** Formats a duration in option syntax, using the largest unit that represents it exactly. */
    public static String age(Duration age) {
        if (age.toMillisPart() > 0) {
            return age.toMillis() + "ms";
        }
        if (age.toSecondsPart() > 0) {
            return age.toSeconds() + "s";
        }
        if (age.toMinutesPart() > 0) {
            return age.toMinutes() + "m";
        }
        return age.toHoursPart() > 0 ? age.toHours() + "h" : age.toDays() + "d";
    }

    /** Reads {@code linearizable}, {@code local}, {@code at-least:1041}. */
    public static Read read(String typed) {
        String text = typed.toLowerCase(Locale.ROOT);
        if (text.equals("linearizable")) {
            return Read.linearizable();
        }
        if (text.equals("local")) {
            return Read.local();
        }
        String prefix = "at-least:";
        if (text.startsWith(prefix)) {
            try {
                return Read.atLeast(Long.parseUnsignedLong(text.substring(prefix.length())));
            } catch (NumberFormatException e) {
                throw new UsageError("--read is '" + text + "'; at-least takes a commit_ts, as in at-least:1041", e);
            }
        }
        throw new UsageError("--read is '" + text + "'; use linearizable, local or at-least:COMMIT_TS");
    }

    /** Reads {@code name=value}, each name once. */
    public static Map<String, String> labels(List<String> texts) {
        Map<String, String> labels = new LinkedHashMap<>();
        for (String text : texts) {
            int equals = text.indexOf('=');
            if (equals < 1) {
                throw new UsageError("--label is '" + text + "'; use NAME=VALUE");
            }
            String name = text.substring(0, equals);
            if (labels.put(name, text.substring(equals + 1)) != null) {
                throw new UsageError("--label names '" + name + "' twice");
            }
        }
        return labels;
    }
}
