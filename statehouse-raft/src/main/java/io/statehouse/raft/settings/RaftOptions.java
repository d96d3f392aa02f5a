package io.statehouse.raft.settings;

import io.statehouse.raft.FirstStart;
import io.statehouse.raft.LogRetention;
import io.statehouse.raft.Member;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The options of one member of a Raft cluster.
 *
 * @param members all members of a new cluster, this one included; a running cluster remembers its own, and one that joins
 *     asks them which cluster it is
 * @param dataDirectory belongs to this member alone
 * @param firstStart what an empty data directory may become
 * @param electionTimeoutMin a follower waits at least this long for its leader before it stands for election
 * @param entriesInFlightMax Raft entries under way at once; transactions that arrive meanwhile form the next one
 * @param queueBytesMax commands waiting at the leader; beyond it they are refused as QueueFull
 * @param flushInterval the longest time applied state stays in memory only; bounds what a restart has to apply again
 * @param retention how much of the Raft log stays on the disk; history is kept elsewhere and does not depend on it
 * @param tls how members reach each other
 * @param featureLevelMax what this member takes part in at most: {@link FeatureLevel#LATEST} but for a member that shall
 *     behave as one of an earlier release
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
        int featureLevelMax) {
    /** The default of {@code electionTimeoutMin}, and of the node's setting. */
    public static final Duration ELECTION_TIMEOUT_MIN = Duration.ofSeconds(1);

    /** The default of {@code electionTimeoutMax}, and of the node's setting. */
    public static final Duration ELECTION_TIMEOUT_MAX = Duration.ofMillis(1_500);

    /**
     * Free disk space that a member needs: with less it could not even write down that it is in trouble. Well below what a node
     * keeps free for deletes, so that one that became full starts again.
     */
    public static final long FREE_BYTES_MIN = 128L << 20;

    /** The system property is for the soak test, which compresses time. It is not a supported setting. */
    private static final Duration FLUSH_INTERVAL =
            Duration.ofMillis(Long.getLong("statehouse.soak.flushMillis", 5_000));

    public RaftOptions {
        members = List.copyOf(members);
    }

    /** The defaults for a member of a cluster. */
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
                FeatureLevel.LATEST);
    }

    /** The same with another measure of how much Raft log is kept. */
    public RaftOptions with(LogRetention kept) {
        return with(kept, featureLevelMax);
    }

    /** The same as a member of an earlier release. */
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
                level);
    }
}
