package io.statehouse.cluster.chaos;

import io.statehouse.cluster.chaos.verdict.Facts;
import io.statehouse.cluster.chaos.verdict.Judgement;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.verdict.Verdict;
import java.util.List;
import java.util.Locale;

/**
 * Statistics of a run.
 *
 * @param calls the number of calls by the workloads
 * @param commits the number of acknowledged commits
 * @param unknown the number of calls with an unknown outcome
 * @param gaps for each fault, the longest overlapping period without an acknowledgment, in milliseconds, sorted
 * @param legal the number of checkers that found no violation
 * @param checkers the number of checkers that ran
 */
record Figures(int calls, long commits, long unknown, List<Long> gaps, long legal, int checkers) {
    private static final double HALF = 0.5;

    static Figures of(History history, Judgement judgement) {
        var facts = new Facts(history);
        var verdicts = judgement.checks().verdicts().values();
        return new Figures(
                facts.traffic().size(),
                facts.traffic().stream().filter(Facts::isAcknowledgedCommit).count(),
                facts.traffic().stream()
                        .filter(call -> call.outcome() == Outcome.UNKNOWN)
                        .count(),
                facts.gapOfEachFault(),
                verdicts.stream().filter(Verdict.Legal.class::isInstance).count(),
                verdicts.size());
    }

    /** Formats a one-line summary. */
    String text() {
        return String.format(
                Locale.ROOT,
                "%d calls, %d commits, %d unknown, %d faults, write gap p50 %d max %d ms, %d of %d checkers legal",
                calls,
                commits,
                unknown,
                gaps.size(),
                Facts.percentile(gaps, HALF),
                Facts.percentile(gaps, 1),
                legal,
                checkers);
    }

    /** The cells of a row of a Markdown table. */
    String cells() {
        return String.format(
                Locale.ROOT,
                "%,d | %,d | %,d | %d | %,d / %,d ms | %d of %d",
                calls,
                commits,
                unknown,
                gaps.size(),
                Facts.percentile(gaps, HALF),
                Facts.percentile(gaps, 1),
                legal,
                checkers);
    }
}
