package io.statehouse.raft.archive;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a base's manifest: {@code bases/INDEX-COMMIT-TIME-ERASURES-KEY}.
 *
 * @param mark its time is when the checkpoint was taken, which on an idle cluster is later than the last entry
 */
public record BaseName(Mark mark, String keyId) implements Comparable<BaseName> {
    static final String PREFIX = "bases/";

    private static final Pattern NAME = Pattern.compile("bases/([0-9]{16})" + Mark.PATTERN + "-([0-9a-f]{16})");
    private static final Comparator<BaseName> ORDER = Comparator.comparingLong(BaseName::index)
            .thenComparingLong(base -> base.mark.wallMillis())
            .thenComparing(BaseName::toString);

    /** Returns null for a name of another form. */
    static @Nullable BaseName parse(String text) {
        Matcher name = NAME.matcher(text);
        return name.matches() ? new BaseName(Mark.parse(Long.parseLong(name.group(1)), name, 2), name.group(5)) : null;
    }

    public long index() {
        return mark.index();
    }

    public boolean isEncrypted() {
        return !keyId.equals(ArchiveKeys.Key.PLAIN.id());
    }

    @Override
    public int compareTo(BaseName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return PREFIX + Mark.sortable(mark.index()) + mark.suffix() + "-" + keyId;
    }
}
