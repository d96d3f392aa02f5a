package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;

/**
 * The retention policy and progress of one namespace.
 *
 * @param floor the oldest commit as of which the namespace can be read; 0 = all commits
 * @param cut versions superseded by commits up to this mark have been removed, by age or by count
 * @param seen commits up to this mark have been counted and checked against the per-key version limit
 * @param awaitsTick a step triggered by a commit met very large journal rows, so retention pauses until the next tick
 */
public record Retained(RetentionLimits policy, CommitTs floor, Mark cut, Mark seen, boolean awaitsTick) {
    /** The state of a namespace that never had a policy. */
    public static final Retained ALL = new Retained(RetentionLimits.NONE, CommitTs.ZERO, Mark.START, Mark.START, false);

    /**
     * A position in the namespace's commits. It may be at another namespace's commit that lies between two of them.
     *
     * @param commits the number of the namespace's commits up to this position
     * @param nextWallMillis the wall time of the next commit; 0 = unknown
     * @param nextOperations the number of operations of the next commit that are already processed
     */
    public record Mark(CommitTs at, long commits, long nextWallMillis, int nextOperations) {
        public static final Mark START = new Mark(CommitTs.ZERO, 0, 0, 0);

        public Mark next(CommitTs next) {
            return new Mark(next, commits + 1, 0, 0);
        }

        /** Records that a step stopped inside the next commit, after the given number of operations. */
        public Mark within(int operations) {
            return new Mark(at, commits, nextWallMillis, operations);
        }

        /** Records the wall time of the next commit. */
        public Mark before(long wallMillis) {
            return new Mark(at, commits, wallMillis, nextOperations);
        }

        /** Skips commits of other namespaces. */
        public Mark upTo(CommitTs later) {
            return later.isAfter(at) ? new Mark(later, commits, 0, 0) : this;
        }
    }

    /** Applies a policy. A different policy restarts the scan of all commits; the floor is unchanged. */
    public Retained under(RetentionLimits other) {
        return other.equals(policy) ? this : new Retained(other, floor, cut, Mark.START, awaitsTick);
    }

    public Retained awaitingTick(boolean awaits) {
        return new Retained(policy, floor, cut, seen, awaits);
    }

    /** A sequential pass over the commits of a namespace. */
    public enum Pass {
        /** Counts commits and removes the versions that exceed the per-key limit. */
        LOOK,
        /** Removes the versions that commits have superseded, by age or by count. */
        CUT
    }

    /** Returns the position of a pass. */
    public Mark mark(Pass pass) {
        return pass == Pass.LOOK ? seen : cut;
    }

    public Retained with(Pass pass, Mark mark) {
        return pass == Pass.LOOK
                ? new Retained(policy, floor, cut, mark, awaitsTick)
                : new Retained(policy, floor, mark, seen, awaitsTick);
    }

    /** Returns whether a pass may process its next commit now, given that commit's wall time. */
    public boolean takes(Pass pass, long wallMillis, long nowMillis) {
        return pass == Pass.LOOK ? mayCount(wallMillis, nowMillis) : allowsRemoval(wallMillis, nowMillis);
    }

    /** Raises the floor; it never decreases. */
    public Retained from(CommitTs oldest) {
        return oldest.isAfter(floor) ? new Retained(policy, oldest, cut, seen, awaitsTick) : this;
    }

    /** Returns whether a commit with the given wall time may be counted now. */
    private boolean mayCount(long wallMillis, long nowMillis) {
        return policy.isCounting()
                && (wallMillis <= nowMillis - Limits.RETENTION_GRACE.toMillis()
                        || isOfLaterTime(wallMillis, nowMillis));
    }

    /** Returns whether the policy allows the cut to pass the next commit, given that commit's wall time. */
    private boolean allowsRemoval(long wallMillis, long nowMillis) {
        long ageMillis = Math.max(policy.maxAgeMillis(), Limits.RETENTION_GRACE.toMillis());
        return isOverCount()
                || (policy.maxAgeMillis() > 0
                        && (wallMillis <= nowMillis - ageMillis || isOfLaterTime(wallMillis, nowMillis)));
    }

    /** Detects a wall time cached before log time was set back; the commit must then be read again. */
    private static boolean isOfLaterTime(long wallMillis, long nowMillis) {
        return wallMillis > nowMillis && wallMillis != Long.MAX_VALUE;
    }

    /** Returns whether the counted commits from the cut on exceed the limit. The commit at the cut stays readable. */
    private boolean isOverCount() {
        return policy.maxCommits() > 0 && seen.commits() - cut.commits() >= policy.maxCommits();
    }
}
