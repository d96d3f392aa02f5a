package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;

/** A request to the replicated state machine, as carried by the log. */
public sealed interface Command permits BulkCommit, ClientCommand, SystemCommand {
    /** Returns the caller's transaction id, which is empty for a system command. */
    TxnId txnId();

    /** Returns the lowest {@link FeatureLevel} that allows the command's contents in the log. */
    default int featureLevel() {
        return FeatureLevel.FIRST;
    }

    /** Returns the lowest {@link FeatureLevel} that allows the whole command, including its id, in the log. */
    default int neededLevel() {
        return Math.max(txnId().isCommon() ? FeatureLevel.FIRST : FeatureLevel.OWNED_IDS, featureLevel());
    }

    /** Returns an upper bound on the size of the command's contents in a log entry. */
    default long bytes() {
        return 0;
    }
}
