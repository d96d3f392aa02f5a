package io.statehouse.statemachine.command;

import io.statehouse.statemachine.TxnId;

/** What is logged under no transaction id, mostly by a leader itself: repeating it does no harm. */
public sealed interface SystemCommand extends Command
        permits CheckDigest, ExpireDue, RetainDue, RaiseFeatureLevel, RecordCleanup, ResetLogTime, StorePart {
    /** Stands for no id. */
    TxnId NO_CALLER = new TxnId("");

    @Override
    default TxnId txnId() {
        return NO_CALLER;
    }
}
