package io.statehouse.cluster.check.cycle;

import java.util.EnumSet;
import java.util.Set;

/** The reason that one transaction must precede another. */
enum EdgeKind {
    /** It appended the preceding element. */
    WRITE_WRITE,
    /** The other transaction read its append. */
    WRITE_READ,
    /** It did not see the other transaction's append. */
    READ_WRITE,
    /** It returned before the other transaction began. */
    REAL_TIME;

    static final Set<EdgeKind> WRITES = EnumSet.of(WRITE_WRITE);
    static final Set<EdgeKind> INFORMATION = EnumSet.of(WRITE_WRITE, WRITE_READ);
    static final Set<EdgeKind> DEPENDENCIES = EnumSet.of(WRITE_WRITE, WRITE_READ, READ_WRITE);

    static Set<EdgeKind> withRealTime(Set<EdgeKind> kinds) {
        Set<EdgeKind> more = EnumSet.copyOf(kinds);
        more.add(REAL_TIME);
        return more;
    }
}
