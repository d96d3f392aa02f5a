package io.statehouse.statemachine.state;

import io.statehouse.statemachine.Quota;
import java.util.Arrays;

/**
 * The quota of a namespace and the usage counted so far.
 *
 * @param bytes the size of the counted keys and values
 * @param agents the number of counted agents
 * @param countedTo the row of the last key counted; later keys are not included yet
 * @param isCounted whether all keys have been counted; the quota is enforced only then
 */
@SuppressWarnings("ArrayRecordComponent") // never compared as a record; the row is a key that is never modified
public record Usage(Quota quota, long bytes, long agents, byte[] countedTo, boolean isCounted) {
    private static final byte[] NOTHING = new byte[0];

    /** Returns the usage of a namespace whose keys have not been counted yet. */
    public static Usage uncounted(Quota quota) {
        return new Usage(quota, 0, 0, NOTHING, false);
    }

    /** Returns the usage of a namespace without a quota. */
    public static Usage unbounded() {
        return new Usage(Quota.NONE, 0, 0, NOTHING, true);
    }

    public Usage under(Quota other) {
        return new Usage(other, bytes, agents, countedTo, isCounted);
    }

    /** Returns whether the totals include a row. */
    public boolean holds(byte[] row) {
        return isCounted || Arrays.compareUnsigned(row, countedTo) <= 0;
    }

    public Usage plus(long moreBytes, long moreAgents) {
        return new Usage(quota, bytes + moreBytes, agents + moreAgents, countedTo, isCounted);
    }

    /** Returns this usage with the count advanced to a row, and marked complete if {@code isOver}. */
    public Usage countedTo(byte[] row, boolean isOver) {
        return new Usage(quota, bytes, agents, row, isOver);
    }
}
