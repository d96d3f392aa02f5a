package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.CommitTs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One line of a history file: something that the harness observed at one time. */
public sealed interface HistoryLine {

    /** A call is about to be sent. A call without a {@link Returned} has an unknown outcome. */
    record Called(long id, int process, Load load, long nanos, Request request) implements HistoryLine {}

    /** A call returned or was abandoned. */
    record Returned(
            long id,
            long nanos,
            Outcome outcome,
            AnsweredBy endpoint,
            @Nullable Response response) implements HistoryLine {}

    /**
     * A replay of the whole journal delivered this commit.
     *
     * @param replay assigned by the writer; a restarted replay gets a new number
     */
    record Replayed(long replay, ReplayedCommit commit) implements HistoryLine {}

    /**
     * A replay completed. A replay without this line was interrupted and is ignored.
     *
     * @param nanos when the replay was requested; it contains everything acknowledged before then
     * @param lastTs its last commit
     */
    record ReplayEnded(long replay, String node, long nanos, CommitTs lastTs) implements HistoryLine {}

    /** A node reported its position and the digest of its state. */
    record ReplicaSeen(String node, CommitTs commitTs, String chain, String digest) implements HistoryLine {}

    /**
     * A watcher opened or reopened a watch.
     *
     * @param stream assigned by the writer
     * @param watcher the watcher's name, for the report
     * @param startTs the first commit requested; zero starts at the current commit
     */
    record WatchOpened(long stream, String watcher, String node, long nanos, WatchScope scope, CommitTs startTs)
            implements HistoryLine {}

    /** A watch delivered one commit. */
    record WatchDelivered(long stream, long nanos, ReplayedCommit commit) implements HistoryLine {}

    /** A watch reported that all matching commits up to here were delivered. */
    record WatchProgressed(long stream, long nanos, CommitTs progressTs) implements HistoryLine {}

    /**
     * A watch ended.
     *
     * @param untilTs the commit that the harness waited for; all up to it must have been delivered. Zero requires
     *     nothing
     */
    record WatchEnded(long stream, long nanos, String reason, CommitTs untilTs) implements HistoryLine {}

    /** A setting of the run, such as {@code require=linearizable,commit-ts} or {@code bank.total=1000}. */
    record Setting(String name, String value) implements HistoryLine {}

    /** A timestamped marker, such as the start or end of a fault. */
    record Mark(long nanos, String kind, List<String> words) implements HistoryLine {
        public Mark {
            words = List.copyOf(words);
        }
    }
}
