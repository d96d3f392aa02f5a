package io.statehouse.node.history;

import io.statehouse.node.decision.ReadPoint;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.journal.JournalQuery;

/**
 * A request to replay events.
 *
 * @param from the first commit_ts, inclusive; 0 for the oldest retained commit
 * @param to the last commit_ts, inclusive
 * @param limit the maximum number of events
 */
public record HistoryQuery(
        JournalQuery.Scope scope,
        CommitTs from,
        CommitTs to,
        boolean isReverse,
        long limit,
        HistoryFilter filter,
        ReadPoint point) {
    /** The upper bound that means no limit. */
    public static final CommitTs UNBOUNDED = new CommitTs(Long.MAX_VALUE);
}
