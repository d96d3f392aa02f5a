package io.statehouse.cluster.check.linear;

import io.statehouse.statemachine.JsonBytes;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key.
 *
 * @param value null if the key was never written or is deleted
 * @param version counts deletes too; 0 if never written
 * @param commitTs that of the last write or, if that is unknown, a lower bound from an earlier write
 */
record RegisterState(@Nullable JsonBytes value, long version, long commitTs, boolean isCommitTsKnown) {
    static final RegisterState NEVER_WRITTEN = new RegisterState(null, 0, 0, true);

    /** Returns whether the last write can have this commit_ts. */
    boolean mayBeOf(long other) {
        return isCommitTsKnown ? other == commitTs : other > commitTs;
    }

    RegisterState at(long known) {
        return new RegisterState(value, version, known, true);
    }
}
