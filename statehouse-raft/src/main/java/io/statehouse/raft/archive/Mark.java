package io.statehouse.raft.archive;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.Applied;
import java.util.Locale;
import java.util.regex.Matcher;

/**
 * A position in the log, with what a listing must show about the state there.
 *
 * @param wallMillis log time
 * @param erasures the number of finished erasures that the archive had recorded by then
 */
public record Mark(long index, CommitTs commit, long wallMillis, long erasures) {
    /** The fields after the index, as they appear in a name. */
    static final String PATTERN = "-([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})";

    public static Mark of(Applied applied, long erasures) {
        return new Mark(applied.position().index(), applied.commitTs(), applied.logWallMillis(), erasures);
    }

    /** Reads the groups of {@link #PATTERN}, starting at the given one. */
    static Mark parse(long index, Matcher name, int group) {
        return new Mark(
                index,
                new CommitTs(Long.parseLong(name.group(group))),
                Long.parseLong(name.group(group + 1)),
                Long.parseLong(name.group(group + 2)));
    }

    String suffix() {
        return "-" + commit + "-" + wallMillis + "-" + erasures;
    }

    /** Formats a number so that names sort numerically. */
    static String sortable(long number) {
        return String.format(Locale.ROOT, "%016d", number);
    }
}
