package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import org.jspecify.annotations.Nullable;

/**
 * The mark that the latest restore left in a store.
 *
 * @param number how many restores the store has been through; 0 = none
 * @param through the last commit that the restore produced
 * @param wallMillis the log time of the restore point
 * @param isDeletionSuspended whether idle expiry, retention and the horizon wait for an operator
 * @param isHoldingNewRuns whether the runs that begin now count as restored
 */
public record RestoreMark(
        long number, CommitTs through, long wallMillis, boolean isDeletionSuspended, boolean isHoldingNewRuns) {
    /** The mark of a store that was never restored. */
    public static final RestoreMark NONE = new RestoreMark(0, CommitTs.ZERO, 0, false, false);

    public boolean exists() {
        return number > 0;
    }

    /** Returns whether an entry has a value that was written before the store was restored. */
    public boolean covers(@Nullable StoredEntry entry) {
        return entry != null && !entry.isTombstone() && !entry.commitTs().isAfter(through);
    }

    public RestoreMark withDeletionSuspended(boolean isSuspended) {
        return new RestoreMark(number, through, wallMillis, isSuspended, isHoldingNewRuns);
    }

    public RestoreMark withNewRunsReleased() {
        return new RestoreMark(number, through, wallMillis, isDeletionSuspended, false);
    }
}
