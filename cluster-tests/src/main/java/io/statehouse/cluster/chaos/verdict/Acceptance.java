package io.statehouse.cluster.chaos.verdict;

/** A requirement on a run. It is a pure function of the history, so it can be evaluated again later. */
@FunctionalInterface
public interface Acceptance {
    Ruling judge(Facts facts);
}
