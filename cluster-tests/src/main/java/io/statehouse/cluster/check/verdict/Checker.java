package io.statehouse.cluster.check.verdict;

import io.statehouse.cluster.check.history.History;

/** Judges a history by one promise. Without state: a checker may be used again. */
public interface Checker {
    Verdict check(History history);
}
