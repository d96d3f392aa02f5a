package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;

/**
 * What retention has come to in one namespace.
 *
 * @param floor the oldest commit as of which the namespace can be read; 0 = all of them
 * @param cut up to where whatever a later commit has superseded is gone, by age or by count
 * @param seen up to where commits were looked at, to be counted and for the versions that they push out
 * @param awaitsTick a step beside a commit met very large journal rows, so commits do no more until the next tick
 */
public record Retained(RetentionLimits policy, CommitTs floor, Mark cut, Mark seen, boolean awaitsTick) {
    /** A namespace that never had a policy. */
    public static final Retained ALL = new Retained(RetentionLimits.NONE, CommitTs.ZERO, Mark.START, Mark.START, false);

    /**
     * A commit of the namespace, or a later one of others before its next.
     *
     * @param commits how many the namespace has up to there
     * @param nextWallMillis wall time of the next one; 0 = not known
     * @param nextOperations how many operations of the next one are already processed
     */
    public record Mark(CommitTs at, long commits, long nextWallMillis, int nextOperations) {
        public static final Mark START = new Mark(CommitTs.ZERO, 0, 0, 0);

        public Mark next(CommitTs next) {
            return new Mark(next, commits + 1, 0, 0);
        }

        /** A step ended inside the next commit, after so many of its operations. */
        public Mark within(int operations) {
            return new Mark(at, commits, nextWallMillis, operations);
        }

        /** The next commit was made at a wall time. */
        public Mark before(long wallMillis) {
            return new Mark(at, commits, wallMillis, nextOperations);
        }

        /** Passes over commits of other namespaces. */
        public Mark upTo(CommitTs later) {
            return later.isAfter(at) ? new Mark(later, commits, 0, 0) : this;
        }
    }

    /** Under another policy all commits are looked at anew; the floor stays where it is. */
    public Retained under(RetentionLimits other) {
        return other.equals(policy) ? this : new Retained(other, floor, cut, Mark.START, awaitsTick);
    }

    public Retained awaitingTick(boolean awaits) {
        return new Retained(policy, floor, cut, seen, awaits);
    }

    /** What goes along the commits of a namespace, one after the other. */
    public enum Pass {
        /** Counts them, and lets go of the versions that they push out. */
        LOOK,
        /** Lets go of what they have superseded, by age or by count. */
        CUT
    }

    /** How far a pass has come. */
    public Mark mark(Pass pass) {
        return pass == Pass.LOOK ? seen : cut;
    }

    public Retained with(Pass pass, Mark mark) {
        return pass == Pass.LOOK
                ? new Retained(policy, floor, cut, mark, awaitsTick)
                : new Retained(policy, floor, mark, seen, awaitsTick);
    }

    /** Whether a pass may go by now to the next commit, which was made at a wall time. */
    public boolean takes(Pass pass, long wallMillis, long nowMillis) {
        return pass == Pass.LOOK ? looksAt(wallMillis, nowMillis) : letsGo(wallMillis, nowMillis);
    }

    /** The floor never falls. */
    public Retained from(CommitTs oldest) {
        return oldest.isAfter(floor) ? new Retained(policy, oldest, cut, seen, awaitsTick) : this;
    }

    /** Whether a commit that was made at a wall time may be looked at by now. */
    private boolean looksAt(long wallMillis, long nowMillis) {
        return policy.isCounting()
                && (wallMillis <= nowMillis - Limits.RETENTION_GRACE.toMillis()
                        || isOfLaterTime(wallMillis, nowMillis));
    }

    /** Whether a rule lets go of what a commit has superseded that follows the cut and was made at a wall time. */
    private boolean letsGo(long wallMillis, long nowMillis) {
        long ageMillis = Math.max(policy.maxAgeMillis(), Limits.RETENTION_GRACE.toMillis());
        return isOverCount()
                || (policy.maxAgeMillis() > 0
                        && (wallMillis <= nowMillis - ageMillis || isOfLaterTime(wallMillis, nowMillis)));
    }

    /** Log time was set back since the mark noted this: the commit is to be looked at again. */
    private static boolean isOfLaterTime(long wallMillis, long nowMillis) {
        return wallMillis > nowMillis && wallMillis != Long.MAX_VALUE;
    }

    /** Whether more commits that were looked at follow the cut than are kept. The one that is cut at stays readable. */
    private boolean isOverCount() {
        return policy.maxCommits() > 0 && seen.commits() - cut.commits() >= policy.maxCommits();
    }
}
