package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.ReplayedCommit;

/** Recognizes the commits of the erasure case, which the history does not record because erasure changes their past. */
public final class ErasedAgents {
    /** The start of the ids of the agents that the case writes and erases. */
    public static final String PREFIX = "erased-";

    private ErasedAgents() {}

    /** Returns whether an erasure made the commit. */
    static boolean isStep(ReplayedCommit commit) {
        return commit.txnId().value().equals("erasure-" + commit.commitTs());
    }

    /** Returns whether the commit changes only such agents, or is a step of an erasure that changes no key. */
    static boolean explain(ReplayedCommit commit) {
        return commit.events().isEmpty()
                ? isStep(commit)
                : commit.events().stream()
                        .allMatch(event -> event.key().agent().id().startsWith(PREFIX));
    }
}
