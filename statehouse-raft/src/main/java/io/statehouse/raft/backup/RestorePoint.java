package io.statehouse.raft.backup;

import io.statehouse.statemachine.CommitTs;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The point in the history of a backup or an archive at which a restored cluster starts. */
public sealed interface RestorePoint {
    /** The last commit. */
    record End() implements RestorePoint {}

    /** The state immediately after a commit. */
    record AtCommit(CommitTs at) implements RestorePoint {}

    /**
     * The state after the latest commit at or before an instant.
     *
     * @param wallMillis milliseconds since the epoch
     */
    record AtTime(long wallMillis) implements RestorePoint {}

    /**
     * The point that an earlier restore of an archive reached. Unlike the others, it gives the same state while the archive grows.
     *
     * @param cluster the start of the archived cluster's id
     * @param index the last log entry
     * @param at the last commit, which is in that entry or before it
     * @param erasures how many of the archive's erasures are applied
     * @param laterIndex the last log entry of the later state from which facts are carried; {@code index} if there is none
     */
    record Exact(String cluster, long index, CommitTs at, long erasures, long laterIndex) implements RestorePoint {
        private static final int CLUSTER_DIGITS = 8;
        private static final Pattern TEXT =
                Pattern.compile("([0-9a-f]{8})-([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})(?:-([0-9]{1,18}))?");

        static Exact of(String clusterId, long index, CommitTs at, long erasures) {
            return new Exact(clusterId.substring(0, CLUSTER_DIGITS), index, at, erasures, index);
        }

        Exact withLaterState(long lastIndex) {
            return new Exact(cluster, index, at, erasures, lastIndex);
        }

        /** Parses the result of {@link #toString}, or returns null. */
        public static @Nullable Exact parse(String text) {
            Matcher point = TEXT.matcher(text);
            return point.matches()
                    ? new Exact(
                            point.group(1),
                            Long.parseLong(point.group(2)),
                            new CommitTs(Long.parseLong(point.group(3))),
                            Long.parseLong(point.group(4)),
                            Long.parseLong(Objects.requireNonNullElse(point.group(5), point.group(2))))
                    : null;
        }

        @Override
        public String toString() {
            String text = cluster + "-" + index + "-" + at + "-" + erasures;
            return laterIndex == index ? text : text + "-" + laterIndex;
        }
    }
}
