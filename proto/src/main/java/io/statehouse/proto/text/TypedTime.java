package io.statehouse.proto.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses points in time as people, logs and models write them. */
public final class TypedTime {
    private static final String CLOCK = "\\d{1,2}:\\d{2}(?::\\d{2}(?:[.,]\\d{1,9})?)?";
    private static final Pattern ABSOLUTE = Pattern.compile("(?<date>\\d{4}-\\d{2}-\\d{2})"
            + "(?:[T ](?<clock>" + CLOCK + ")"
            + "(?: ?(?:UTC|GMT)?(?<offset>Z(?!ULU)|[+-]\\d{2}:?\\d{2}|[+-]\\d{1,2}|[+-]\\d:\\d{2}))?)?"
            + "(?: ?[\\[(]?(?<zone>[A-Z][A-Z0-9_/+-]+)[\\])]?)?");

    /** The outputs of {@code date} and {@code date -R}, of which the second is also HTTP's. */
    private static final List<Pattern> SPELLED_OUT = List.of(
            Pattern.compile("[A-Z]{3} (?<month>[A-Z]{3}) +(?<day>\\d{1,2}) (?<clock>" + CLOCK
                    + ")(?<zone> \\S+)? (?<year>\\d{4})"),
            Pattern.compile("(?:[A-Z]{3},? +)?(?<day>\\d{1,2}) (?<month>[A-Z]{3}) (?<year>\\d{4}) (?<clock>" + CLOCK
                    + ")(?<zone> \\S+)?"));

    private static final List<String> MONTHS =
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");

    /** Ten digits of seconds, then either a fraction or the further digits of milliseconds, microseconds or nanoseconds. */
    private static final Pattern EPOCH = Pattern.compile("@?(\\d{10})(?:[.,](\\d{1,9})|((?:\\d{3}){0,3}))");

    private static final String AGO = " ago";

    private TypedTime() {}

    /**
     * Parses {@code now}, {@code 1h ago}, or a date with an optional time and zone: {@code 2026-11-21T10:15:30Z}, {@code 2026-11-21
     * 7:15 +0100}, {@code 2026-11-21 10:15 CET}, {@code 2026-11-21 10:15 Europe/Berlin}, {@code 2026-11-21}, or the output of
     * {@code date}. The default zone is UTC. Unix time needs the prefix {@code @}, which distinguishes it from a commit's number.
     *
     * @param now the time to which relative times refer
     * @throws DateTimeException if the text is none of these
     * @throws AmbiguousAmountException if it has two readings, such as {@code 6M ago}
     * @throws AmbiguousTimeException if its zone does not determine one offset, such as {@code IST}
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
        if (text.startsWith("@")) {
            return epoch(text).orElseThrow(() -> notATime(text));
        }
        Matcher time = absolute(text);
        if (!time.matches()) {
            throw notATime(text);
        }
        String clock = Objects.requireNonNullElse(time.group("clock"), "00:00");
        LocalDateTime local = LocalDate.parse(time.group("date"))
                .atTime(LocalTime.parse(((clock.indexOf(':') == 1 ? "0" : "") + clock).replace(',', '.')));
        return local.toInstant(offsetOf(time, local).orElseThrow(() -> notATime(text)));
    }

    /**
     * Parses Unix time in seconds, milliseconds, microseconds or nanoseconds, with or without {@code @}. The number of digits determines
     * the unit, so it covers the years 2001 to 2286.
     */
    public static Optional<Instant> epoch(String typed) {
        Matcher epoch = EPOCH.matcher(typed.strip());
        if (!epoch.matches()) {
            return Optional.empty();
        }
        String fraction = epoch.group(2) == null ? epoch.group(3) : epoch.group(2);
        long nanos = Long.parseLong((fraction + "000000000").substring(0, 9));
        return Optional.of(Instant.ofEpochSecond(Long.parseLong(epoch.group(1)), nanos));
    }

    /** Returns whether the text is a date or time for which {@link #parse} has to assume the zone. */
    public static boolean lacksZone(String typed) {
        Matcher time = absolute(typed.strip());
        return time.matches() && time.group("offset") == null && time.group("zone") == null;
    }

    /** Returns nothing if the zone is unknown or contradicts the offset. */
    private static Optional<ZoneOffset> offsetOf(Matcher time, LocalDateTime local) {
        String offset = time.group("offset");
        String zone = time.group("zone");
        if (offset == null) {
            return zone == null ? Optional.of(ZoneOffset.UTC) : ZoneNames.offsetAt(zone, local);
        }
        return Optional.of(ZoneOffset.of(offset.replaceFirst("^([+-])(\\d:)", "$10$2")))
                .filter(given -> zone == null || ZoneNames.agrees(zone, local, given));
    }

    private static Matcher absolute(String typed) {
        String text = typed.toUpperCase(Locale.ROOT);
        for (Pattern form : SPELLED_OUT) {
            Matcher time = form.matcher(text);
            if (time.matches()) {
                return ABSOLUTE.matcher(String.format(
                        Locale.ROOT,
                        "%s-%02d-%02d %s%s",
                        time.group("year"),
                        MONTHS.indexOf(time.group("month")) + 1,
                        Integer.parseInt(time.group("day")),
                        time.group("clock"),
                        Objects.requireNonNullElse(time.group("zone"), "")));
            }
        }
        return ABSOLUTE.matcher(text);
    }

    private static DateTimeException notATime(String text) {
        return new DateTimeException("'" + text + "' is not a time");
    }
}
