package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;

/** Stops holding the runs that begin after a restore that may have lost commits. */
public record ReleaseNewRuns(TxnId txnId) implements SettingCommand {
    @Override
    public void check(FieldRules rules) {}

    @Override
    public int featureLevel() {
        return FeatureLevel.RESTORE_MARKS;
    }
}
