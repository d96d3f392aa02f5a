package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;

/**
 * The horizon setting and the totals of what it has removed.
 *
 * @param ageMillis the age beyond which commits are hollowed; 0 = off
 * @param newestHollow no later commit is hollow
 * @param idTimes covers the creation times of the UUIDv7 ids of all hollow commits. One upper bound would not do: after
 *     a reset of log time it could lie in the future, and refuse new ids
 */
public record Horizon(
        long ageMillis, CommitTs newestHollow, long hollowCommits, long droppedNames, CommitRanges idTimes) {
    public static final Horizon NEVER_SET = new Horizon(0, CommitTs.ZERO, 0, 0, CommitRanges.NONE);

    public boolean isOn() {
        return ageMillis > 0;
    }

    /** Returns a count that grows whenever the horizon removes a commit's contents or a name. */
    public long removals() {
        return hollowCommits + droppedNames;
    }

    public Horizon withAge(long millis) {
        return new Horizon(millis, newestHollow, hollowCommits, droppedNames, idTimes);
    }

    public Horizon plusHollow(CommitTs at) {
        return new Horizon(
                ageMillis, at.isAfter(newestHollow) ? at : newestHollow, hollowCommits + 1, droppedNames, idTimes);
    }

    public Horizon plusDroppedName() {
        return new Horizon(ageMillis, newestHollow, hollowCommits, droppedNames + 1, idTimes);
    }

    public Horizon plusIdTime(long millis) {
        return new Horizon(ageMillis, newestHollow, hollowCommits, droppedNames, idTimes.plus(millis));
    }
}
