package io.statehouse.cluster.check.workload;

import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.CommitTs;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * C8: a watch delivers every matching commit from its start position exactly once, complete, unaltered and in order.
 *
 * <p>A resumed stream is checked from the commit at which it resumes, which exposes skips and duplicates. Deliveries
 * beyond the end of the replayed journal are not compared.
 */
public final class WatchChecker implements Checker {
    @Override
    public Verdict check(History history) {
        JournalReplay longest = history.longestReplay();
        if (longest == null) {
            return history.watches().isEmpty()
                    ? new Verdict.Legal(0)
                    : new Verdict.Undecided("watches are compared with a replay of the journal, and there is none");
        }
        NavigableMap<CommitTs, ReplayedCommit> journal = new TreeMap<>();
        longest.commits().forEach(commit -> journal.put(commit.commitTs(), commit));
        Findings findings = new Findings();
        long delivered = history.watches().stream()
                .mapToLong(stream -> StreamJudge.judge(stream, journal, findings))
                .sum();
        return findings.verdict(delivered);
    }
}
