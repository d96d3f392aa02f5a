package io.statehouse.cluster.check.verdict;

import java.util.List;

/** A checker's result for a history. Only a legal history passes. */
public sealed interface Verdict {

    /**
     * Nothing contradicts the guarantee.
     *
     * @param examined the number of facts checked; with 0 the result is vacuous
     */
    record Legal(long examined) implements Verdict {}

    /** The guarantee was violated. */
    record Illegal(List<Finding> findings) implements Verdict {
        public Illegal {
            findings = List.copyOf(findings);
            if (findings.isEmpty()) {
                throw new IllegalArgumentException("nothing is illegal without a finding");
            }
        }
    }

    /** No result: the budget ran out, or the history lacks the necessary data. */
    record Undecided(String reason) implements Verdict {}

    default boolean isLegal() {
        return this instanceof Legal;
    }
}
