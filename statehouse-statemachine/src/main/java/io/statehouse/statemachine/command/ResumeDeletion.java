package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;

/** Resumes idle expiry, retention and the horizon, which a restore has suspended. */
public record ResumeDeletion(TxnId txnId) implements SettingCommand {
    @Override
    public void check(FieldRules rules) {}

    @Override
    public int featureLevel() {
        return FeatureLevel.RESTORE_MARKS;
    }
}
