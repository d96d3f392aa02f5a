package io.statehouse.proto.text;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Resolves the upper-case names of time zones: regions such as {@code EUROPE/BERLIN}, and abbreviations such as {@code CET}. */
final class ZoneNames {
    /** An abbreviation is a fixed offset in every season, as in PostgreSQL and GNU date. */
    private static final Map<String, ZoneOffset> ABBREVIATIONS = abbreviations(
            "-10:00 HST",
            "-09:00 AKST",
            "-08:00 PST AKDT",
            "-07:00 MST PDT",
            "-06:00 MDT",
            "-05:00 EST CDT",
            "-04:00 EDT",
            "-03:30 NST",
            "-03:00 ADT BRT",
            "-02:30 NDT",
            "+00:00 UTC GMT UT WET",
            "+01:00 CET BST WEST WAT",
            "+02:00 EET CEST SAST CAT",
            "+03:00 EEST MSK EAT IDT",
            "+05:00 PKT",
            "+07:00 WIB ICT",
            "+08:00 HKT SGT AWST",
            "+09:00 JST KST",
            "+09:30 ACST",
            "+10:00 AEST",
            "+10:30 ACDT",
            "+11:00 AEDT",
            "+12:00 NZST",
            "+13:00 NZDT");

    /** Each of these is in common use for several offsets. */
    private static final Set<String> AMBIGUOUS = Set.of("AST", "CST", "GST", "IST", "SST");

    private ZoneNames() {}

    /**
     * Returns a zone's offset at a local time, or nothing if the name is unknown.
     *
     * @throws AmbiguousTimeException if the name has several meanings, or a clock change skips or repeats the time
     */
    static Optional<ZoneOffset> offsetAt(String name, LocalDateTime time) {
        if (AMBIGUOUS.contains(name)) {
            throw new AmbiguousTimeException(name + " is the name of several time zones; use an offset such as -06:00,"
                    + " or a region such as America/Chicago");
        }
        return find(name).map(zone -> {
            List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
            if (offsets.size() != 1) {
                var change = zone.getRules().getTransition(time);
                throw new AmbiguousTimeException(time + (offsets.isEmpty() ? " does not exist" : " occurs twice")
                        + " in " + zone + ", because the clocks change; use the offset " + change.getOffsetBefore()
                        + " or " + change.getOffsetAfter());
            }
            return offsets.get(0);
        });
    }

    /** Returns whether a name may stand for an offset at a local time. */
    static boolean agrees(String name, LocalDateTime time, ZoneOffset offset) {
        return AMBIGUOUS.contains(name)
                || find(name)
                        .filter(zone -> zone.getRules().isValidOffset(time, offset))
                        .isPresent();
    }

    private static Optional<ZoneId> find(String name) {
        ZoneOffset fixed = ABBREVIATIONS.get(name);
        return fixed != null
                ? Optional.of(fixed)
                : ZoneId.getAvailableZoneIds().stream()
                        .filter(name::equalsIgnoreCase)
                        .findAny()
                        .map(ZoneId::of);
    }

    private static Map<String, ZoneOffset> abbreviations(String... lines) {
        Map<String, ZoneOffset> offsets = new HashMap<>();
        for (String line : lines) {
            List<String> words = List.of(line.split(" ", -1));
            words.subList(1, words.size()).forEach(name -> offsets.put(name, ZoneOffset.of(words.get(0))));
        }
        return Map.copyOf(offsets);
    }
}
