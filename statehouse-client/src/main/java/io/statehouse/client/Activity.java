package io.statehouse.client;

import java.time.Instant;
import java.util.List;

/**
 * A histogram of commits over time, returned by {@link HistoryClient#activity}.
 *
 * @param spans the time buckets that contain commits, oldest first
 * @param readTs the {@code commit_ts} of the latest commit considered
 */
public record Activity(List<Span> spans, long readTs) {
    /** Creates an instance with immutable copies of the given collections. */
    public Activity {
        spans = List.copyOf(spans);
    }

    /**
     * The commits in one time bucket.
     *
     * @param commits the number of commits
     * @param isEstimate whether {@code commits} is an estimate because there were too many to count
     * @param firstCommitTs the {@code commit_ts} of the first commit
     * @param firstAt the time of the first commit
     * @param lastCommitTs the {@code commit_ts} of the last commit
     * @param lastAt the time of the last commit
     */
    public record Span(
            long commits, boolean isEstimate, long firstCommitTs, Instant firstAt, long lastCommitTs, Instant lastAt) {}
}
