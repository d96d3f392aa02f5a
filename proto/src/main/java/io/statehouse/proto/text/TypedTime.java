package io.statehouse.proto.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses points in time as people, logs and models write them. */
public final class TypedTime {
    private static final Pattern ABSOLUTE = Pattern.compile("(?<date>\\d{4}-\\d{2}-\\d{2})"
            + "(?:[T ](?<hour>\\d{1,2})(?<rest>:\\d{2}(?::\\d{2}(?:[.,]\\d{1,9})?)?)"
            + "(?: ?(?<offset>Z|[+-]\\d{2}(?::?\\d{2})?))?)?(?: ?(?<utc>UTC|GMT))?");
    private static final String AGO = " ago";

    private TypedTime() {}

    /**
     * Parses {@code now}, {@code 1h ago}, or a date with an optional time and zone: {@code 2026-11-21T10:15:30Z}, {@code 2026-11-21
     * 7:15 +0100}, {@code 2026-11-21 10:15 UTC}, {@code 2026-11-21}. The default zone is UTC.
     *
     * @param now the time to which relative times refer
     * @throws DateTimeException if the text is none of these
     * @throws AmbiguousAmountException if it has two readings, such as {@code 6M ago}
     */
    public static Instant parse(String typed, Instant now) {
        String text = typed.strip();
        if (text.equalsIgnoreCase("now")) {
            return now;
        }
        if (text.toLowerCase(Locale.ROOT).endsWith(AGO)) {
            return now.minus(Amounts.duration(text.substring(0, text.length() - AGO.length()), "")
                    .orElseThrow(() -> notATime(text)));
        }
        Matcher time = absolute(text);
        if (!time.matches()) {
            throw notATime(text);
        }
        String hour = time.group("hour");
        String offset = time.group("offset");
        ZoneOffset zone = offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset);
        if (time.group("utc") != null && !zone.equals(ZoneOffset.UTC)) {
            throw notATime(text);
        }
        LocalTime clock = hour == null
                ? LocalTime.MIDNIGHT
                : LocalTime.parse(((hour.length() == 1 ? "0" : "") + hour + time.group("rest")).replace(',', '.'));
        return LocalDate.parse(time.group("date")).atTime(clock).toInstant(zone);
    }

    /** Returns whether the text is a date or time for which {@link #parse} has to assume the zone. */
    public static boolean lacksZone(String typed) {
        Matcher time = absolute(typed.strip());
        return time.matches() && time.group("offset") == null && time.group("utc") == null;
    }

    private static Matcher absolute(String text) {
        return ABSOLUTE.matcher(text.toUpperCase(Locale.ROOT));
    }

    private static DateTimeException notATime(String text) {
        return new DateTimeException("'" + text + "' is not a time");
    }
}
