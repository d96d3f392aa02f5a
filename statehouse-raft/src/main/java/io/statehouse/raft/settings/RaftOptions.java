package io.statehouse.raft.settings;

import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.FirstStart;
import io.statehouse.raft.LogRetention;
import io.statehouse.raft.Member;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of one member of a Raft cluster.
 *
 * @param members all members of a new cluster, including this one; a running cluster uses its stored membership, and a
 *     joining node asks these members for the cluster id
 * @param dataDirectory used exclusively by this member
 * @param firstStart the startup behavior for an empty data directory
 * @param electionTimeoutMin the minimum time that a follower waits for its leader before starting an election
 * @param entriesInFlightMax the limit on Raft entries in flight; commands that arrive meanwhile form the next entry
 * @param queueBytesMax the limit on commands queued at the leader; further ones fail as QueueFull
 * @param flushInterval the longest time that applied state stays unflushed, which bounds replay after a restart
 * @param retention how much of the Raft log stays on disk; history is stored separately and does not depend on it
 * @param tls the TLS configuration between members
 * @param featureLevelMax the highest supported feature level: {@link FeatureLevel#LATEST}, unless this member should
 *     behave like an earlier release
 * @param desired the list that the membership follows, in which case {@code firstStart} is not used; null if only
 *     operators change the membership
 */
public record RaftOptions(
        Member self,
        List<Member> members,
        Path dataDirectory,
        FirstStart firstStart,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        int entriesInFlightMax,
        int batchCommandsMax,
        int batchBytesMax,
        long queueBytesMax,
        Duration flushInterval,
        Limits limits,
        LogRetention retention,
        MemberTls tls,
        int featureLevelMax,
        @Nullable DesiredMembers desired) {
    /** The default of {@code electionTimeoutMin}, and of the node's setting. */
    public static final Duration ELECTION_TIMEOUT_MIN = Duration.ofSeconds(1);

    /** The default of {@code electionTimeoutMax}, and of the node's setting. */
    public static final Duration ELECTION_TIMEOUT_MAX = Duration.ofMillis(1_500);

    /**
     * The free disk space that a member needs; with less it could not even record a failure. It is well below the
     * reserve for deletes, so that a node whose disk became full can restart.
     */
    public static final long FREE_BYTES_MIN = 128L << 20;

    /** The system property is for the soak test, which compresses time. It is not a supported setting. */
    private static final Duration FLUSH_INTERVAL =
            Duration.ofMillis(Long.getLong("statehouse.soak.flushMillis", 5_000));

    public RaftOptions {
        members = List.copyOf(members);
    }

    /** Returns the default options for a cluster member. */
    public static RaftOptions of(Member self, List<Member> members, Path dataDirectory, FirstStart firstStart) {
        return new RaftOptions(
                self,
                members,
                dataDirectory,
                firstStart,
                ELECTION_TIMEOUT_MIN,
                ELECTION_TIMEOUT_MAX,
                2,
                1_024,
                3_500_000,
                64L << 20,
                FLUSH_INTERVAL,
                Limits.DEFAULT,
                LogRetention.DEFAULT,
                MemberTls.NONE,
                FeatureLevel.LATEST,
                null);
    }

    /** Returns a copy with a different log retention. */
    public RaftOptions with(LogRetention kept) {
        return with(kept, featureLevelMax);
    }

    /** Returns a copy that behaves like an earlier release with the given feature level. */
    public RaftOptions withFeatureLevelMax(int level) {
        return with(retention, level);
    }

    private RaftOptions with(LogRetention kept, int level) {
        return new RaftOptions(
                self,
                members,
                dataDirectory,
                firstStart,
                electionTimeoutMin,
                electionTimeoutMax,
                entriesInFlightMax,
                batchCommandsMax,
                batchBytesMax,
                queueBytesMax,
                flushInterval,
                limits,
                kept,
                tls,
                level,
                desired);
    }
}
