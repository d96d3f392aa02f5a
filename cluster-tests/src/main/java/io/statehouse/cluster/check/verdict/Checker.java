package io.statehouse.cluster.check.verdict;

import io.statehouse.cluster.check.history.History;

/** Checks a history against one guarantee. Checkers are stateless and reusable. */
public interface Checker {
    Verdict check(History history);
}
