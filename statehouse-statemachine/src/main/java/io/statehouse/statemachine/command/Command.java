package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;

/** What the log may ask of the replicated state. */
public sealed interface Command permits BulkCommit, ClientCommand, SystemCommand {
    /** The caller's name for it; empty in a command that no caller asked for. */
    TxnId txnId();

    /** The {@link FeatureLevel} from which on the log may hold its contents. */
    default int featureLevel() {
        return FeatureLevel.FIRST;
    }

    /** The {@link FeatureLevel} from which on the log may hold it, its id included. */
    default int neededLevel() {
        return Math.max(txnId().isCommon() ? FeatureLevel.FIRST : FeatureLevel.OWNED_IDS, featureLevel());
    }

    /** How many bytes its contents take in a log entry, no less. */
    default long bytes() {
        return 0;
    }
}
