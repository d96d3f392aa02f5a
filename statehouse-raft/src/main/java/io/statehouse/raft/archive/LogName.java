package io.statehouse.raft.archive;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of an object with consecutive log entries: {@code log/…/LAST-FIRST[-COMMIT-TIME-ERASURES]}.
 *
 * <p>Names sort by the last index, so one listing finds all entries after an index. Leading digits are repeated as directories, which
 * limits a directory to 10,000 indices.
 *
 * @param end the state after the last entry; null if the object was closed because of its size, where that state is not known
 */
public record LogName(long first, long last, @Nullable Mark end) {
    static final String PREFIX = "log/";

    private static final Pattern NAME =
            Pattern.compile("log/[0-9]{9}/[0-9]{3}/([0-9]{16})-([0-9]{1,16})(?:" + Mark.PATTERN + ")?");

    /** Returns null for a name of another form. */
    static @Nullable LogName parse(String text) {
        Matcher name = NAME.matcher(text);
        if (!name.matches()) {
            return null;
        }
        long last = Long.parseLong(name.group(1));
        var parsed = new LogName(
                Long.parseLong(name.group(2)), last, name.group(3) == null ? null : Mark.parse(last, name, 3));
        return parsed.first <= last && parsed.toString().equals(text) ? parsed : null;
    }

    /** Returns the start of the names of objects that end at an index. */
    static String endingAt(long index) {
        String digits = Mark.sortable(index);
        return PREFIX + digits.substring(0, 9) + "/" + digits.substring(9, 12) + "/" + digits;
    }

    @Override
    public String toString() {
        return endingAt(last) + "-" + first + (end == null ? "" : end.suffix());
    }
}
