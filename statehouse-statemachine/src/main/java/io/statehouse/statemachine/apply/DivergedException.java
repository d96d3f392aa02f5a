package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this replica derived a different state than the leader from the same log. The process must stop, and an
 * operator must investigate.
 */
public final class DivergedException extends RuntimeException {
    /**
     * @param here this replica's digest; null if it has not reached that commit despite applying the same log
     */
    public DivergedException(CommitTs at, StateDigest leader, @Nullable StateDigest here) {
        super("this replica has diverged: as of commit " + at + " the leader's digest is " + leader + " and "
                + (here == null ? "here there is no such commit" : "here it is " + here)
                + "; verify both before trusting either");
    }
}
