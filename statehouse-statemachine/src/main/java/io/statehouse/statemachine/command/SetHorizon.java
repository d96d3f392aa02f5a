package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import java.time.Duration;

/** Sets the age beyond which commits are hollowed; 0 turns the horizon off. Hollow commits stay hollow. */
public record SetHorizon(TxnId txnId, long ageMillis) implements SettingCommand {
    @Override
    public void check(FieldRules rules) {
        Duration least = rules.limits().txnIdRetention().multipliedBy(2);
        rules.require(
                ageMillis == 0 || ageMillis >= least.toMillis(),
                "age_ms",
                "is " + ageMillis + "; the horizon must be off or at least " + least.toHours() + " hours");
        rules.atMost("retentionAgeMax", Limits.TTL_MAX.toMillis(), ageMillis);
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.HORIZON;
    }
}
