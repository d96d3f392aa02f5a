package io.statehouse.raft.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The problems that drills and leaders have recorded in an archive, as empty objects under {@code notices/}. Reading them takes one
 * listing and no key.
 *
 * @param failedDrillMillis when a drill last failed, or 0
 * @param repairs the times of the drills that found damage since the last full base
 * @param incomplete the bases with a missing piece or a damaged manifest
 * @param isVersioned whether the store keeps deleted objects
 */
public record Notices(long failedDrillMillis, List<Long> repairs, Set<BaseName> incomplete, boolean isVersioned) {
    static final Notices NONE = new Notices(0, List.of(), Set.of(), false);
    static final String PREFIX = "notices/";
    static final String FAILED_DRILLS = PREFIX + "failed-drill/";
    static final String REPAIRS = PREFIX + "repair/";
    static final String VERSIONED = PREFIX + "versioned";

    private static final String INCOMPLETE = PREFIX + "incomplete/";
    private static final Pattern NUMBERED = Pattern.compile("(.*/)([0-9]{16})");

    public Notices {
        repairs = List.copyOf(repairs);
        incomplete = Set.copyOf(incomplete);
    }

    public static Notices read(ClusterArchive archive) throws IOException {
        List<String> names = new ArrayList<>();
        archive.forEach(PREFIX, "", object -> names.add(object.name()));
        Set<BaseName> incomplete = new HashSet<>();
        for (String name : names) {
            BaseName base = BaseName.parse(name.replace(INCOMPLETE, BaseName.PREFIX));
            if (base != null) {
                incomplete.add(base);
            }
        }
        List<Long> failed = numbers(names, FAILED_DRILLS);
        return new Notices(
                failed.isEmpty() ? 0 : failed.getLast(),
                numbers(names, REPAIRS),
                incomplete,
                names.contains(VERSIONED));
    }

    /** Records a failed drill. If it found damage, the leader uploads a full base. */
    public static void recordFailedDrill(ClusterArchive archive, long wallMillis, boolean isDamaged)
            throws IOException {
        archive.writeMarker(FAILED_DRILLS, wallMillis);
        if (isDamaged) {
            archive.writeMarker(REPAIRS, wallMillis);
        }
    }

    /** Returns when a drill last failed, or 0 if none has failed after the given time. */
    public long failedDrillAfter(long passedMillis) {
        return failedDrillMillis > passedMillis ? failedDrillMillis : 0;
    }

    static String incompleteName(BaseName base) {
        return base.toString().replace(BaseName.PREFIX, INCOMPLETE);
    }

    private static List<Long> numbers(List<String> names, String prefix) {
        return names.stream()
                .map(NUMBERED::matcher)
                .filter(Matcher::matches)
                .filter(name -> prefix.equals(name.group(1)))
                .map(name -> Long.valueOf(name.group(2)))
                .toList();
    }
}
