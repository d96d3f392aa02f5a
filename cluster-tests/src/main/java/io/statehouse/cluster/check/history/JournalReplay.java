package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.CommitTs;
import java.util.List;

/**
 * A node's journal from the first commit.
 *
 * @param askedNanos when it was requested; it contains everything acknowledged before then
 * @param lastTs its last commit
 */
public record JournalReplay(String node, long askedNanos, CommitTs lastTs, List<ReplayedCommit> commits) {
    public JournalReplay {
        commits = List.copyOf(commits);
    }
}
